// A BullMQ project with plain, delayed, prioritised and retried jobs, and flows. Its keys have no
// hash tag. With the argument `worker` this program is the worker, and otherwise the producer.
// producer.py describes the protocol.
'use strict';

const fs = require('fs');
const readline = require('readline');
const { FlowProducer, Queue, QueueEvents, Worker } = require('bullmq');

const QUEUE = 'work';
const ROUND_TRIP_MS = 120000;
const connection = { url: process.env.REDIS_URL };
const nameOf = (number) => `job-${String(number).padStart(6, '0')}`;

function logErrors(emitter) {
  return emitter.on('error', (error) => console.error(String(error)));
}

async function perform(job) {
  if (job.data.failsOnce && job.attemptsMade === 0) throw new Error('the first attempt fails');
  if (job.name === 'double') fs.appendFileSync(process.env.RUNS_FILE, `${job.id}\n`);
  return 2 * job.data.value;
}

function work() {
  // With the defaults, a job whose worker lost its connection waits for 30 seconds.
  const stalls = { lockDuration: 3000, stalledInterval: 1000, maxStalledCount: 100 };
  const worker = logErrors(new Worker(QUEUE, perform, { connection, concurrency: 3, ...stalls }));
  process.on('SIGTERM', () => worker.close().then(() => process.exit(0)));
}

async function produce() {
  const queue = logErrors(new Queue(QUEUE, { connection }));
  const flows = logErrors(new FlowProducer({ connection }));
  const events = logErrors(new QueueEvents(QUEUE, { connection }));

  async function add(number) {
    const kind = number % 5;
    const data = { value: number, failsOnce: kind === 3 };
    const how = [{}, { delay: 300 }, { priority: 1 + (number % 7) }, { attempts: 2 }, {}][kind];
    const opts = { jobId: nameOf(number), ...how };
    if (kind === 4) {
      const child = (i) => ({
        name: 'child', queueName: QUEUE, data, opts: { jobId: `${opts.jobId}-${i}` },
      });
      const children = [0, 1].map(child);
      await flows.add({ name: 'double', queueName: QUEUE, data, opts, children });
    } else {
      await queue.add('double', data, opts);
    }
  }

  // After a disconnect, ioredis sends requests again. It aborts a pipeline that has some replies.
  async function submit(number) {
    try {
      await add(number);
      return true;
    } catch (error) {
      if (error.name !== 'AbortError') throw error;
      console.error(`${nameOf(number)}: ${error}`);
      return false;
    }
  }

  const backlog = () => queue.getJobCountByTypes('waiting', 'prioritized', 'delayed', 'active');

  async function wrong(numbers) {
    // The result arrives by the XREAD BLOCK that has been running since the start.
    const last = await queue.add('last', { value: 7 }, { delay: 300 });
    await last.waitUntilFinished(events, ROUND_TRIP_MS);
    const jobs = await Promise.all(numbers.map((number) => queue.getJob(nameOf(number))));
    return numbers.filter((number, i) => jobs[i]?.returnvalue !== 2 * number);
  }

  for await (const line of readline.createInterface({ input: process.stdin })) {
    const [operation, argument] = JSON.parse(line);
    console.log(JSON.stringify(await { submit, backlog, wrong }[operation](argument)));
  }
  process.exit(0);
}

if (process.argv[2] === 'worker') work();
else produce();
