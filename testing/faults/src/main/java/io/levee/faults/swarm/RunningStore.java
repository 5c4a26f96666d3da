package io.levee.faults.swarm;

import io.levee.faults.swarm.Child.Reply;
import io.levee.faults.swarm.Seed.Aborted;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.TimeoutException;

/** An undamaged store in a child JVM. Everything that it answers goes to the oracle. */
final class RunningStore {

  private final Seed seed;
  private final Child child;
  private final Queue<Transaction> submitted = new ArrayDeque<>();

  RunningStore(Seed seed, Child child) {
    this.seed = seed;
    this.child = child;
  }

  Child child() {
    return child;
  }

  /** Opens the store and checks its content. Returns the last reply. */
  Reply open(Path home, boolean skipDamaged) throws InterruptedException, TimeoutException {
    Reply opened = child.call("open", home, seed.settings().format(), skipDamaged, seed.archive());
    return opened.isDone() ? read("a start") : opened;
  }

  /** Checks the store's content, which settles the transactions that are in doubt. */
  Reply read(String context) throws InterruptedException, TimeoutException {
    Reply read = child.call("read");
    if (read.isDone()) {
      seed.oracle().checkExact(context, read.seen());
      seed.oracle().adopt(read.seen());
      seed.history().adopt(read.seen(), System.currentTimeMillis());
    }
    return read;
  }

  void submit(List<Transaction> transactions) {
    transactions.forEach(transaction -> child.submit("commit", transaction.format()));
    submitted.addAll(transactions);
  }

  /** Waits for the outcome of the oldest submitted transaction. */
  Reply awaitOne() throws InterruptedException, TimeoutException {
    Transaction transaction = submitted.remove();
    Reply reply = child.reply();
    seed.oracle().began(transaction, reply.seen());
    Optional<Confirmation> answer =
        Optional.of(reply).filter(Reply::isDone).map(done -> Confirmation.parse(done.words()));
    answer.ifPresent(given -> seed.oracle().confirmed(transaction, reply.seen(), given.jmsIds()));
    seed.history().add(transaction, reply.seen(), answer);
    return reply;
  }

  /** Waits for all submitted transactions, and returns the first failure. */
  Optional<Reply> awaitAll() throws InterruptedException, TimeoutException {
    Optional<Reply> failure = Optional.empty();
    while (!submitted.isEmpty()) {
      Reply reply = awaitOne();
      if (failure.isEmpty() && !reply.isDone()) {
        failure = Optional.of(reply);
      }
    }
    return failure;
  }

  Optional<Reply> tryCommit(List<Transaction> transactions)
      throws InterruptedException, TimeoutException {
    submit(transactions);
    return awaitAll();
  }

  void commit(List<Transaction> transactions)
      throws InterruptedException, TimeoutException, Aborted {
    Optional<Reply> failure = tryCommit(transactions);
    if (failure.isPresent()) {
      throw new Aborted("a commit without a fault: " + failure.get().text());
    }
  }

  /** Sends SIGKILL, and records the confirmations that are still in the pipe. */
  void kill() throws InterruptedException, TimeoutException {
    child.process().close();
    awaitAll();
  }
}
