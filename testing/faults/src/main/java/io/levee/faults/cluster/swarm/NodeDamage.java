package io.levee.faults.cluster.swarm;

import io.levee.faults.system.Damage;
import io.levee.faults.system.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Predicate;

/** Damages the files in the directory of a node that is stopped or paused. */
record NodeDamage(Path directory, SplittableRandom random) {

  /** Returned instead of a description if the node has no file of the kind. */
  static final String NO_FILE = "no such file";

  /** Damage to the end of the Raft log that no cluster could notice in the round's situation. */
  enum Spared {
    NOTHING,
    /** The last entries vanish without a trace. */
    ERASED_TAIL,
    /** Also what looks like a power cut, if the only other copy is on a damaged node. */
    TORN_TAIL;

    boolean covers(RaftSegment newest, Damage damage) {
      return (this != NOTHING && newest.losesTailWithoutTrace(damage))
          || (this == TORN_TAIL && newest.mayLookTorn(damage));
    }
  }

  /** Damages one file, and returns what it has done. */
  String apply(DiskFault fault, Spared spared) throws IOException {
    return switch (fault) {
      case RAFT_LOG_OLD, RAFT_LOG_MIDDLE, RAFT_LOG_LAST -> inRaftLog(fault, spared);
      case RAFT_META -> inOneOf(raft(), "raft-meta"::equals);
      case RAFT_META_CONF -> inOneOf(raft(), "raft-meta.conf"::equals);
      case RAFT_OTHER -> inOneOf(raft(), NodeDamage::isOtherRaftFile);
      case REPLICA_PROPERTIES -> inFile(directory, Path.of("replica.properties"));
      case STORE_STOPPED, STORE_RUNNING -> inStore();
      default -> throw new IllegalArgumentException(fault + " is no damage to one file");
    };
  }

  String tearRaftLog() throws IOException {
    List<RaftSegment> segments = RaftSegment.list(raft());
    if (segments.isEmpty()) {
      return NO_FILE;
    }
    RaftSegment newest = segments.getLast();
    String name = newest.file().getFileName().toString();
    return name.contains("inprogress")
        ? "append " + newest.tear(random) + " bytes to " + name
        : NO_FILE;
  }

  private Path raft() {
    return directory.resolve("raft");
  }

  private static boolean isOtherRaftFile(String name) {
    return !name.matches("raft-meta(\\.conf)?") && !RaftSegment.NAME.matcher(name).matches();
  }

  private String inRaftLog(DiskFault fault, Spared spared) throws IOException {
    List<RaftSegment> segments = RaftSegment.list(raft());
    if (segments.isEmpty()) {
      return NO_FILE;
    }
    int newest = segments.size() - 1;
    int index = fault == DiskFault.RAFT_LOG_OLD ? random.nextInt(Math.max(1, newest)) : newest;
    RaftSegment segment = segments.get(index);
    int last = segment.entries() - 1;
    if (spared == Spared.TORN_TAIL && index == newest && last == 0) {
      return NO_FILE;
    }
    int entry = fault == DiskFault.RAFT_LOG_LAST ? last : random.nextInt(Math.max(1, last));
    Damage damage;
    do {
      damage = segment.damage(entry, random);
    } while (index == newest && spared.covers(segment, damage));
    damage.applyTo(segment.file().getParent());
    return "%s (entry %d of %d)".formatted(damage, entry + 1, segment.entries());
  }

  /** Most kinds of files hold no messages, so two thirds of the damage is aimed at the others. */
  private String inStore() throws IOException {
    Path store = directory.resolve("store");
    if (random.nextInt(3) > 0) {
      return inOneOf(store, name -> name.matches("segment-\\d+|\\d+\\.sst"));
    }
    Damage damage;
    do {
      damage = Damage.choose(store, random);
      // A change to mapped code is a fault of the memory, not of the disk.
    } while (damage.hitsNativeLibrary());
    damage.applyTo(store);
    return damage.toString();
  }

  private String inOneOf(Path root, Predicate<String> names) throws IOException {
    List<Path> files =
        Directories.list(root).stream()
            .filter(file -> names.test(file.getFileName().toString()))
            .filter(file -> Files.isRegularFile(root.resolve(file), LinkOption.NOFOLLOW_LINKS))
            .toList();
    if (files.isEmpty()) {
      return NO_FILE;
    }
    Path file = root.resolve(files.get(random.nextInt(files.size())));
    return inFile(file.getParent(), file.getFileName());
  }

  private String inFile(Path parent, Path name) throws IOException {
    Optional<Damage> damage;
    do {
      damage = Damage.draw(parent, name, random);
    } while (damage.isEmpty());
    damage.get().applyTo(parent);
    return damage.get().toString();
  }
}
