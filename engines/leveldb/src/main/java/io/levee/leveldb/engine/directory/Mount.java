package io.levee.leveldb.engine.directory;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The file system that holds a directory.
 *
 * @param type as the operating system names it, such as {@code nfs4}
 * @param options its mount options; known on Linux only
 */
public record Mount(String type, List<String> options) {

  /** The system property that overrides {@link #isNetwork} with {@code true} or {@code false}. */
  public static final String NETWORK_PROPERTY = "levee.network.mount";

  /** The system property that lists, with commas, the unsafe mount options that are accepted. */
  public static final String ALLOW_PROPERTY = "levee.mount.allow";

  private static final Path TABLE = Path.of("/proc/self/mounts");
  private static final Pattern ESCAPE = Pattern.compile("\\\\([0-7]{3})");
  private static final Pattern NETWORK =
      Pattern.compile(
          "nfs4?|cifs|smb\\w*|afpfs|webdav|ceph|gpfs|lustre|fuse\\.(?:ceph.*|glusterfs|sshfs)");

  private static final String LOCAL_LOCKS =
      "locks stay on this host, so a process on another host takes the store over while this one"
          + " runs";
  private static final String TIMEOUTS =
      "a write that times out fails and stops the store, and may leave a damaged file";
  private static final String STALE_READS =
      "after a takeover this host may read an old version of a file from its cache";

  private static final Map<String, String> UNSAFE_ON_NFS =
      Map.of(
          "nolock", LOCAL_LOCKS,
          "local_lock=all", LOCAL_LOCKS,
          "local_lock=posix", LOCAL_LOCKS,
          "soft", TIMEOUTS,
          "softerr", TIMEOUTS,
          "nocto", STALE_READS);

  /** Omits {@code soft}, which is the default of SMB, where a timeout also ends the session. */
  private static final Map<String, String> UNSAFE_ON_SMB =
      Map.of(
          "nobrl",
          LOCAL_LOCKS,
          "cache=loose",
          STALE_READS,
          "nostrictsync",
          "an fsync does not reach the server's disk, so its power cut loses confirmed commits");

  /** The mount of {@code path}, which need not exist yet. */
  public static Mount of(Path path) throws IOException {
    Path real = TargetChecks.resolve(path);
    if (FileSystemSupport.WINDOWS) {
      // Java cannot tell a mapped drive from a local one.
      return new Mount(real.toString().startsWith("\\\\") ? "smb" : "local", List.of());
    }
    // A FileStore has no options, and reports an automounter instead of what it has mounted.
    Optional<Mount> listed = find(table(), real.toString());
    if (listed.isPresent()) {
      return listed.get();
    }
    while (!Files.exists(real)) {
      real = real.getParent();
    }
    return new Mount(Files.getFileStore(real).type(), List.of());
  }

  /** The mount point of {@code path}, or of its nearest parent that exists. */
  public static Path pointOf(Path path) throws IOException {
    Path point = path.toAbsolutePath();
    while (point.getParent() != null && !Files.exists(point)) {
      point = point.getParent();
    }
    if (!Files.exists(point)) {
      return point; // a missing drive
    }
    point = point.toRealPath();
    // Only the table shows a bind mount from the same file system.
    List<String> listed = table().lines().map(line -> unescape(line.split(" ", -1)[1])).toList();
    FileStore disk = Files.getFileStore(point);
    while (point.getParent() != null
        && !listed.contains(point.toString())
        && Files.getFileStore(point.getParent()).equals(disk)) {
      point = point.getParent();
    }
    return point;
  }

  private static String table() throws IOException {
    return Files.isReadable(TABLE) ? new String(Files.readAllBytes(TABLE), UTF_8) : "";
  }

  /** The deepest mount above {@code path} in a table of fstab's format; of equal ones, the last. */
  static Optional<Mount> find(String table, String path) {
    Optional<Mount> found = Optional.empty();
    int longest = -1;
    for (String line : table.split("\n", -1)) {
      String[] fields = line.split(" ", -1);
      if (fields.length >= 4) {
        String point = unescape(fields[1]);
        String prefix = point.endsWith("/") ? point : point + "/";
        if ((path + "/").startsWith(prefix) && prefix.length() >= longest) {
          longest = prefix.length();
          found = Optional.of(new Mount(fields[2], List.of(fields[3].split(",", -1))));
        }
      }
    }
    return found;
  }

  private static String unescape(String field) {
    return ESCAPE
        .matcher(field)
        .replaceAll(octal ->
            Matcher.quoteReplacement(Character.toString(Integer.parseInt(octal.group(1), 8))));
  }

  /** Whether other hosts may share it, while each caches its names and contents. */
  public boolean isNetwork() {
    String forced = System.getProperty(NETWORK_PROPERTY, "");
    if (forced.isBlank()) {
      return NETWORK.matcher(type).matches();
    }
    if (!forced.equalsIgnoreCase("true") && !forced.equalsIgnoreCase("false")) {
      throw TargetChecks.refusal(
          "the system property %s is '%s'; set it to true or false"
              .formatted(NETWORK_PROPERTY, forced));
    }
    return Boolean.parseBoolean(forced);
  }

  boolean isLinuxSmb() {
    return type.equals("cifs") || type.equals("smb3");
  }

  /**
   * Refuses the options with which the store in {@code directory} can lose commits unnoticed,
   * unless {@link #ALLOW_PROPERTY} lists them. A timeout stops the store, so it is not among them.
   */
  public void requireSafe(Path directory) {
    List<String> allowed = List.of(System.getProperty(ALLOW_PROPERTY, "").split("\\s*,\\s*", -1));
    List<String> silent =
        unsafeOptions().stream().filter(option -> !dangers().get(option).equals(TIMEOUTS)).toList();
    List<String> refused = silent.stream().filter(option -> !allowed.contains(option)).toList();
    if (!refused.isEmpty()) {
      throw TargetChecks.refusal(
          "%s To accept the risk, start Java with -D%s=%s."
              .formatted(
                  refused.stream().map(option -> warning(directory, option)).collect(joining(" ")),
                  ALLOW_PROPERTY,
                  String.join(",", silent)));
    }
  }

  /** One warning for each option that endangers the store in {@code directory}. */
  public List<String> warnings(Path directory) {
    return unsafeOptions().stream().map(option -> warning(directory, option)).toList();
  }

  private String warning(Path directory, String option) {
    return "The store in %s is on a mount with the option %s: %s. Mount it without %s."
        .formatted(directory, option, dangers().get(option), option);
  }

  private List<String> unsafeOptions() {
    return options.stream()
        .filter(dangers()::containsKey)
        // Linux adds local_lock=all to nolock.
        .filter(option -> !(option.startsWith("local_lock") && options.contains("nolock")))
        .toList();
  }

  private Map<String, String> dangers() {
    return type.startsWith("nfs") ? UNSAFE_ON_NFS : isLinuxSmb() ? UNSAFE_ON_SMB : Map.of();
  }
}
