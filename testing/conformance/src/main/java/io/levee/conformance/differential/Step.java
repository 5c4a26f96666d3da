package io.levee.conformance.differential;

import java.util.List;
import java.util.concurrent.TimeUnit;

/** One action of a scenario. A step that does not apply in the current state does nothing. */
interface Step {

  void apply(Execution run) throws Exception;

  /** How a client ends its unit of work. Without a transaction, it acknowledges or recovers. */
  enum Outcome {
    COMMIT,
    TWO_PHASE_COMMIT,
    PREPARE,
    ROLLBACK
  }

  record Send(int client, Address to, List<Payload> messages) implements Step {
    @Override
    public void apply(Execution run) throws Exception {
      for (Payload message : messages) {
        run.client(client).send(to, message, 0);
      }
    }
  }

  /** The messages are alive throughout this step, and expired in all later ones. */
  record SendExpiring(int client, Address to, List<Payload> messages, boolean commit)
      implements Step {
    @Override
    public void apply(Execution run) throws Exception {
      Deadline expiry = run.deadline(100);
      long last = 0;
      for (Payload message : messages) {
        last = run.client(client).send(to, message, expiry.millis());
      }
      if (commit) {
        run.client(client).complete(Outcome.COMMIT);
      }
      run.settle();
      expiry.requireNotReached();
      Await.clockAfter(last);
    }
  }

  record Subscribe(int client, Address from, String selector, int prefetch, boolean durable)
      implements Step {
    @Override
    public void apply(Execution run) throws Exception {
      run.client(client).closeConsumer();
      run.settle();
      run.client(client).subscribe(this);
    }
  }

  record Receive(int client, int count) implements Step {
    @Override
    public void apply(Execution run) throws Exception {
      run.receive(client, count);
    }
  }

  record Complete(int client, Outcome outcome) implements Step {
    @Override
    public void apply(Execution run) throws Exception {
      run.client(client).complete(outcome);
    }
  }

  record CloseConsumer(int client, boolean unsubscribe) implements Step {
    @Override
    public void apply(Execution run) throws Exception {
      run.client(client).closeConsumer();
      if (unsubscribe) {
        run.client(client).unsubscribe();
      }
    }
  }

  /** Closes the connection in an orderly way and opens a new one. */
  record Reopen(int client) implements Step {
    @Override
    public void apply(Execution run) throws Exception {
      run.client(client).close();
      run.settle();
      run.client(client).open();
    }
  }

  /** Breaks the client's TCP connection. */
  record Disconnect(int client) implements Step {
    @Override
    public void apply(Execution run) throws Exception {
      run.client(client).link().cut();
      run.settle();
      run.client(client).reconnect();
    }
  }

  /** The broker handles a request, but the connection breaks before the reply arrives. */
  record LoseReply(int client, Step request, boolean restart) implements Step {
    @Override
    public void apply(Execution run) throws Exception {
      run.loseReply(client, request, restart);
    }
  }

  record Restart() implements Step {
    @Override
    public void apply(Execution run) throws Exception {
      run.stopBroker();
      run.startAgain();
    }
  }

  /** Lists the prepared XA branches and ends the first, on its owner's connection or another. */
  record Resolve(boolean commit, boolean byOwner) implements Step {
    @Override
    public void apply(Execution run) throws Exception {
      run.resolve(commit, byOwner);
    }
  }

  record Browse(Address queue, String selector) implements Step {
    @Override
    public void apply(Execution run) throws Exception {
      run.operator().browse(run.broker().queue(queue), selector);
    }
  }

  /** Schedules messages and waits until the broker has sent them, optionally after a restart. */
  record Schedule(
      Address to, List<Payload> messages, int repeat, boolean transacted, boolean restart)
      implements Step {
    @Override
    public void apply(Execution run) throws Exception {
      Deadline due = run.deadline(restart ? 500 : 1);
      run.operator().schedule(to, messages, due.millis(), repeat, transacted);
      if (restart) {
        run.stopBroker();
        due.requireNotReached();
        run.startAgain();
      }
      run.broker().awaitDueJobs();
    }
  }

  /** Schedules messages that are still pending when the scenario ends. */
  record ScheduleTomorrow(Address to, List<Payload> messages) implements Step {
    @Override
    public void apply(Execution run) throws Exception {
      run.operator().schedule(to, messages, TimeUnit.DAYS.toMillis(1), 0, false);
    }
  }

  /** Runs the broker's periodic expiry task once. */
  record ExpirySweep() implements Step {
    @Override
    public void apply(Execution run) throws Exception {
      run.trace().note(Trace.SWEEP);
      run.broker().expireMessages();
    }
  }

  record Purge(Address queue) implements Step {
    @Override
    public void apply(Execution run) throws Exception {
      run.broker().purge(queue);
    }
  }

  record Move(Address from, Address to, String selector) implements Step {
    @Override
    public void apply(Execution run) throws Exception {
      run.closeConsumers(); // KahaDB also moves what a consumer has, which then exists twice
      run.trace().observe("moved " + run.broker().move(from, to, selector));
    }
  }

  record Delete(Address destination) implements Step {
    @Override
    public void apply(Execution run) throws Exception {
      run.closeConsumers(); // the broker keeps a destination that has any
      run.operator().delete(destination);
    }
  }

  /** Ends every scenario: consumes all that the broker still holds. */
  record Drain() implements Step {
    @Override
    public void apply(Execution run) throws Exception {
      run.drain();
    }
  }
}
