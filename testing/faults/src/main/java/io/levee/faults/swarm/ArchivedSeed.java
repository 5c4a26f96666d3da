package io.levee.faults.swarm;

import io.levee.activemq.offline.OfflineStore;
import io.levee.activemq.schema.codec.JmsMessages;
import io.levee.faults.archive.ArchiveOracle;
import io.levee.faults.archive.ArchiveVolume;
import io.levee.faults.archive.Ledger;
import io.levee.faults.archive.StoredMessages;
import io.levee.faults.history.Finding;
import io.levee.faults.store.BadRoundException;
import io.levee.faults.store.Campaign;
import io.levee.faults.swarm.ArchiveMain.Awaited;
import io.levee.faults.swarm.Child.Reply;
import io.levee.faults.swarm.Seed.Aborted;
import io.levee.faults.system.Directories;
import io.levee.leveldb.archive.ArchiveOptions;
import io.levee.store.DestinationInfo;
import io.levee.store.MessageStore;
import io.levee.store.StoredMessage;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.TimeoutException;

/** A seed whose store ages with an archive. Subclasses decide what happens then. */
abstract class ArchivedSeed implements Campaign.Series {

  static final Duration LIMIT = Duration.ofMinutes(1);

  private static final long DISK_BYTES = 128 << 20;

  final SeedRun run;
  ArchivePlan plan;
  SplittableRandom random;
  ArchiveVolume volume;

  ArchivedSeed(SeedRun run) {
    this.run = run;
  }

  abstract ArchivePlan choose(SplittableRandom draws);

  /** Runs after the store has aged. */
  abstract void test()
      throws IOException, InterruptedException, TimeoutException, Aborted, BadRoundException;

  @Override
  public final String run(SplittableRandom seedRandom)
      throws IOException, InterruptedException, BadRoundException {
    plan = choose(seedRandom);
    random = seedRandom.split();
    Path directory = run.directory().resolve("archive-disk");
    volume =
        plan.needsDisk()
            ? ArchiveVolume.mounted(directory, DISK_BYTES)
            : ArchiveVolume.plain(directory);
    run.prepare(plan.store(), new Workload(seedRandom.split(), plan.bufferedPercent()), seedRandom);
    plan.leftOut().forEach(fault -> seed().count("left out", fault));
    plan.limits().forEach(limit -> seed().count("small limit", limit));
    seed().count("commits", plan.bufferedPercent() > 0 ? "mostly-buffered" : "synced");
    return run.judge(
        plan.toString(),
        () -> {
          try {
            age();
            test();
          } finally {
            volume.resume(); // a child cannot end while it waits for the disk
          }
        });
  }

  private void age()
      throws IOException, InterruptedException, TimeoutException, Aborted, BadRoundException {
    if (plan.late()) {
      run.age(false, () -> {});
      run.stop();
    }
    seed().setArchive(ArchiveMain.format(plan.options(volume.archive()), plan.wakeEvery()));
    if (!plan.late()) {
      run.age(false, this::awaitArchived); // segments are reused only once they are archived
    }
  }

  final Seed seed() {
    return run.seed();
  }

  final ArchiveOracle newOracle(ArchiveOptions archive) {
    return new ArchiveOracle(
        archive, restored(), this::compare, result -> seed().count("archive", result));
  }

  /** Not on the store's disk: this JVM maps a library from there, which prevents an unmount. */
  private Path restored() {
    return run.directory().resolve("restored");
  }

  /** Fails unless the running store reports that all its commits are archived. */
  final Awaited awaitArchived()
      throws IOException, InterruptedException, TimeoutException, Aborted, BadRoundException {
    Reply reply = await(LIMIT);
    Awaited awaited = Awaited.parse(reply.words());
    if (!awaited.archived()) {
      throw Finding.STALLED.failure("after " + LIMIT.toSeconds() + " s: " + reply.text());
    }
    return awaited;
  }

  final Reply await(Duration limit)
      throws IOException, InterruptedException, TimeoutException, Aborted {
    return Seed.require("awaitArchived", run.start().child().call("await", limit.toMillis()));
  }

  private Optional<String> compare(MessageStore restored, Ledger.Moment moment)
      throws IOException, JMSException {
    List<Seen> content = new ArrayList<>();
    JmsMessages codec = new OfflineStore(restored).newMessageCodec();
    for (DestinationInfo queue : restored.destinations()) {
      String name = queue.destination().name();
      for (StoredMessage message : StoredMessages.of(restored, queue)) {
        content.add(
            seed().settings().broker()
                ? BrokerFrontEnd.seenInStore(name, codec.toJms(message).orElseThrow())
                : EmbeddedFrontEnd.seen(restored, queue.destination(), message));
      }
    }
    return seed()
        .history()
        .compare(content, moment.commit(), moment.committedMillis(), moment.untilMillis());
  }

  @Override
  public final void keep(Path target) throws IOException {
    run.keep(target);
    Directories.copy(restored(), target.resolve("restored"));
    if (Files.exists(volume.archive())) {
      Directories.copy(volume.archive().toRealPath(), target.resolve("archive"));
    }
  }

  @Override
  public final void close() throws IOException {
    try (run) {
      if (volume != null) {
        volume.close();
      }
    }
  }
}
