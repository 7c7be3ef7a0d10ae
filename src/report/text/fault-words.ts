/** Reports show faults and targets by their current names, whichever spelling a result has. */
