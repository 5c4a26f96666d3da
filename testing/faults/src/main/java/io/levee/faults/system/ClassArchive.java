package io.levee.faults.system;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Shares the classes of a campaign's JVMs, because loading them is much of the CPU time of a round.
 * Each JVM lists what it loads, and later ones start from an archive of those lists.
 */
public final class ClassArchive {

  /** Fewer are not worth the seconds that a new archive takes. */
  private static final int MIN_NEW_ENTRIES = 1_000;

  private static final Pattern NUMBER = Pattern.compile(" id: .*");

  private final Build build;
  private final Path directory;
  private final Path lists;
  private final Path options;
  private final Set<String> entries = new LinkedHashSet<>();
  private int archived;

  /** Keeps its files below {@code scratch}. */
  public ClassArchive(Build build, Path scratch) throws IOException {
    this.build = build;
    directory = Files.createTempDirectory(scratch, "classes-");
    lists = Files.createDirectory(directory.resolve("lists"));
    options = directory.resolve("jvm.options");
    publish("");
  }

  /** Returns the argument that makes a JVM take part. It stays valid for all later starts. */
  public String jvmOption() {
    return "@" + options;
  }

  /** Reads the lists so far, and replaces the archive if it lacks many of their classes. */
  public synchronized void update() throws IOException {
    for (Path list : Directories.children(lists)) {
      List<String> lines = Files.readAllLines(list, StandardCharsets.ISO_8859_1);
      // The last line may be torn. Newer JDKs number the classes, differently in each list.
      lines.stream()
          .limit(Math.max(0, lines.size() - 1))
          .forEach(line -> entries.add(NUMBER.matcher(line).replaceFirst("")));
      Files.delete(list);
    }
    if (entries.size() - archived >= MIN_NEW_ENTRIES) {
      archived = entries.size();
      Path all = Files.write(directory.resolve("classes"), entries, StandardCharsets.ISO_8859_1);
      String archive = "-XX:SharedArchiveFile=" + directory.resolve(archived + ".jsa");
      build
          .launcher(List.of("-Xshare:dump", "-XX:SharedClassListFile=" + all, archive), getClass())
          .run();
      publish("\"" + archive + "\"");
    }
  }

  private void publish(String archive) throws IOException {
    String text =
        "-Xlog:cds*=off \"-XX:DumpLoadedClassList=" + lists.resolve("%p") + "\" " + archive;
    Path next = Files.writeString(directory.resolve("next.options"), text);
    Files.move(next, options, StandardCopyOption.ATOMIC_MOVE);
  }
}
