package io.levee.leveldb.commit;

import io.levee.leveldb.change.Intent;
import io.levee.store.CommitDurability;
import io.levee.store.Receipt;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * One transaction on its way through the committer.
 *
 * @param intents the requested operations, in order
 * @param durability which failures it must survive once it completes
 * @param beforeVisible called after the write and before readers see it
 * @param future completed with the receipt, or with the rejection
 * @param grows whether it increases disk usage permanently
 * @param usesReserve whether that space may come from the disk reserve
 * @param weightBytes about how many bytes it adds to a batch
 * @param begunNanos when it was submitted ({@link System#nanoTime})
 * @param lazy whether it may wait for others to share its batch
 * @param stageable whether the writer may return its large values to {@link StagedCommits}
 */
public record Commit(
    List<Intent> intents,
    CommitDurability durability,
    Consumer<Receipt> beforeVisible,
    CommitFuture future,
    boolean grows,
    boolean usesReserve,
    long weightBytes,
    long begunNanos,
    boolean lazy,
    boolean stageable) {

  public Commit(
      List<Intent> intents, CommitDurability durability, Consumer<Receipt> beforeVisible) {
    this(intents, durability, beforeVisible, false);
  }

  public Commit(
      List<Intent> intents,
      CommitDurability durability,
      Consumer<Receipt> beforeVisible,
      boolean usesReserve) {
    this(
        List.copyOf(intents),
        Objects.requireNonNull(durability, "durability"),
        beforeVisible,
        new CommitFuture(),
        Intent.anyGrows(intents),
        usesReserve,
        Intent.weightBytes(intents),
        System.nanoTime(),
        false,
        false);
  }

  public Commit(List<Intent> intents, CommitDurability durability) {
    this(intents, durability, receipt -> {});
  }

  /** The same commit, which the disk reserve admits like an acknowledgement. */
  public Commit withoutGrowth() {
    return new Commit(
        intents,
        durability,
        beforeVisible,
        future,
        false,
        usesReserve,
        weightBytes,
        begunNanos,
        lazy,
        stageable);
  }

  /** The same commit, for which no caller waits. */
  public Commit lazily() {
    return new Commit(
        intents,
        durability,
        beforeVisible,
        future,
        grows,
        usesReserve,
        weightBytes,
        begunNanos,
        true,
        stageable);
  }

  /** A first attempt, with a future of its own, so that this commit can still be submitted. */
  Commit asStageable() {
    return new Commit(
        intents,
        durability,
        beforeVisible,
        new CommitFuture(),
        grows,
        usesReserve,
        weightBytes,
        begunNanos,
        lazy,
        true);
  }

  boolean isSync() {
    return durability == CommitDurability.SYNC;
  }
}
