package io.levee.faults.shared;

import io.levee.faults.CommandLine;
import java.util.List;

/** What a lab runs. The header of {@code scripts/shared-storage} explains the options. */
record Settings(String protocol, String mountOptions, String store, String index, String owner) {

  /** The shortest lease that Linux's NFS server allows. */
  static final int LEASE_SECONDS = 10;

  static Settings parse(CommandLine line) {
    String protocol = choice(line, "--protocol", "nfs", "smb");
    Settings settings =
        new Settings(
            protocol,
            line.value("--mount-options").orElse(protocol.equals("nfs") ? "vers=4.1" : "vers=3.0"),
            choice(line, "--store", "levee", "kahadb"),
            choice(line, "--index", "leveldb", "rocksdb"),
            choice(line, "--owner", "broker", "embedded"));
    if (settings.isEmbedded() && !settings.isLevee()) {
      throw new IllegalArgumentException("--owner embedded needs --store levee");
    }
    return settings;
  }

  /** The first name is the default. */
  private static String choice(CommandLine line, String option, String... names) {
    String value = line.value(option).orElse(names[0]);
    if (!List.of(names).contains(value)) {
      throw new IllegalArgumentException(
          "%s needs %s, not '%s'".formatted(option, String.join(" or ", names), value));
    }
    return value;
  }

  boolean isLevee() {
    return store.equals("levee");
  }

  boolean isEmbedded() {
    return owner.equals("embedded");
  }

  /** LevelDB writes through memory maps, so a revoked file ends its process with SIGBUS. */
  boolean toleratesCrashOfFormerOwner() {
    return isLevee() && index.equals("leveldb");
  }

  /** Returns the options that {@link #parse} reads. */
  List<String> words() {
    return List.of(
        "--protocol=" + protocol,
        "--mount-options=" + mountOptions,
        "--store=" + store,
        "--index=" + index,
        "--owner=" + owner);
  }
}
