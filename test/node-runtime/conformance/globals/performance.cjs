new PerformanceObserver((list, observer) => {
  console.log(
    list instanceof PerformanceObserverEntryList,
    list.getEntries().map((e) => e.name),
  );
  observer.disconnect();
}).observe({ entryTypes: ['measure', 'function'] });
const mark = performance.mark('a', { startTime: 0, detail: 1 });
const measure = performance.measure('m', { start: 'a', duration: 5 });
console.log(mark instanceof PerformanceMark, mark instanceof PerformanceEntry, mark.detail);
console.log(measure instanceof PerformanceMeasure, measure.duration);
console.log(performance instanceof Performance, typeof PerformanceResourceTiming);
console.log(
  performance.timerify(function work(n) {
    return n + 1;
  })(1),
);
try {
  performance.measure('m', 'missing');
} catch (error) {
  console.log(error.name);
}
