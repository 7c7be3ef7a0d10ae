/** A real process in a busy loop ends its trial, and the result names the process and the line. */
import { execFileSync } from 'node:child_process';
import { expect, it, vi } from 'vitest';
import { trial } from '../../src/index.ts';
import { causeOf } from '../../src/kafka-services/steps.ts';
import { findProgram } from '../../src/processes/launch.ts';
import { LoopCheck } from '../../src/services/checks/loops/check.ts';
import { writePackage } from '../node-runtime/stage.ts';
import { hasSupervisor } from './kit.ts';

/** Each listens, and then runs the loop that its argument names. */
const files = {
  'main.py': `import select, socket, sys, threading, time
def poll():
    while True: select.select([], [], [], 0); print('waiting', flush=True)  # poll
def count(n=0):
    while True: n += 1  # count
def brief(end=time.time() + 8):
    while time.time() < end: select.select([], [], [], 0)
def sleep():
    while True: time.sleep(0.005)
def outage():
    broker = socket.create_connection(('b1', 9092))
    while True: select.select([broker], [], [])  # outage
server = socket.create_server(('', 3000))
threading.Thread(target=globals()[sys.argv[1]]).start()
time.sleep(1000)`,
  'Main.java': `import java.net.ServerSocket;
class Main {
  public static void main(String[] args) throws Exception {
    var server = new ServerSocket(3000);
    new Thread(() -> {
      while (true) Thread.yield(); // yield
    }).start();
    Thread.sleep(1_000_000);
  }
}`,
  'go.mod': 'module example.com/api\n\ngo 1.27\n',
  'main.go': `package main
import ("net"; "time")
func main() {
  net.Listen("tcp", ":3000")
  go func() {
    for { time.Now() } // clock
  }()
  time.Sleep(time.Hour)
}`,
  'main.cjs': `require('net').createServer().listen(3000, () => {
  for (;;) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 0.01); // wait
});`,
  'c/main.c': `#include <netinet/in.h>
#include <sched.h>
int main(void) {
  int fd = socket(AF_INET, SOCK_STREAM, 0);
  bind(fd, (void *)&(struct sockaddr_in){AF_INET, htons(3000)}, 16);
  listen(fd, 1);
  for (;;) sched_yield();
}`,
};

async function run(command, build = [], more = {}) {
  const cwd = writePackage(files);
  if (build.length > 0) execFileSync(build[0], build.slice(1), { cwd });
  const given = {
    name: 'api',
    description: 'It listens, and loops.',
    cluster: false,
    sharedFiles: false,
    snapshots: false,
    complete: false,
    faults: {},
    phases: { warmUpMs: 0, chaosMs: 25_000, calmMs: 0 },
    machines: { api: { command, cwd, mayIdle: true } },
    ...more,
  };
  const { verdict, reason, violations, virtualMs } = (await trial(given, { seed: 1 })).result;
  const loop = violations.find(({ property }) => property === 'no-busy-loop');
  const step = loop && causeOf(loop.evidence);
  const place = { line: step?.site?.text, where: step?.where };
  return { verdict, reason, about: loop?.about, ranToEnd: virtualMs >= 25_000, ...place };
}

const python = (loop) => ['python3', '-S', 'main.py', loop];
const supervised = it.runIf(hasSupervisor());

it.for([
  ['poll', python('poll'), []],
  ['yield', ['java', '-XX:TieredStopAtLevel=1', 'Main'], ['javac', 'Main.java']],
  ['clock', ['./api'], ['go', 'build', '-buildvcs=false']],
  ['wait', ['node', 'main.cjs'], []],
])('names the line of the loop "%s"', async ([name, command, build], { skip }) => {
  skip(!hasSupervisor() || (build.length > 0 && !findProgram(build[0], '/')));
  expect(await run(command, build)).toMatchObject({
    verdict: 'fail',
    ranToEnd: false,
    about: { machine: 'api', loop: 'running' },
    line: expect.stringMatching(new RegExp(`(#|//) ${name}$`)),
  });
});

supervised('names a loop that begins only when the cluster goes down', async () => {
  const cluster = { cluster: {}, phases: { warmUpMs: 0, chaosMs: 40_000, calmMs: 0 } };
  expect(await run(python('outage'), [], cluster)).toMatchObject({ about: undefined });
  const script = [{ kind: 'restart', target: 'all brokers', atMs: 1_000, durationMs: 35_000 }];
  expect(await run(python('outage'), [], { ...cluster, faults: { script } })).toMatchObject({
    verdict: 'fail',
    about: { machine: 'api', loop: 'running' },
    line: expect.stringMatching(/# outage$/),
  });
});

supervised('names the system call of a program whose stack cannot be read', async () => {
  expect(await run(['./api'], ['cc', '-o', 'api', 'c/main.c'])).toMatchObject({
    verdict: 'fail',
    where: 'on its thread api in the system call sched_yield',
  });
});

supervised('lets the trial go on if mayBreak lists the property', async () => {
  const found = await run(['./api'], ['cc', '-o', 'api', 'c/main.c'], {
    mayBreak: ['no-busy-loop'],
  });
  expect(found).toMatchObject({ ranToEnd: true, about: { loop: 'running' } });
});

supervised('names the line of a loop that makes no system call, without a violation', async () => {
  const limit = vi.spyOn(LoopCheck.prototype, 'cpuLimitUs', 'get').mockReturnValue(6e6);
  try {
    expect(await run(python('count'))).toMatchObject({
      verdict: 'inconclusive',
      reason: expect.stringMatching(/^api used 6 s of CPU without waiting once, at .*main\.py:5,/),
      about: undefined,
    });
  } finally {
    limit.mockRestore();
  }
});

supervised.each(['brief', 'sleep'])('does not end the loop "%s"', async (name) => {
  expect(await run(python(name))).toMatchObject({ ranToEnd: true, about: undefined });
});
