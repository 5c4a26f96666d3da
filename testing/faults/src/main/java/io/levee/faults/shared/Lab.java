package io.levee.faults.shared;

import io.levee.testkit.process.ChildProcess;
import io.levee.testkit.process.Launcher;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Boots a user-mode Linux kernel whose init is {@code lab.sh}. */
final class Lab {

  /** Marks the campaign's lines among the kernel's on the console. */
  static final String OUTPUT = "campaign: ";

  /** Inside the lab, holds the mounts {@code a} and {@code b}, {@code export} and {@code tmp}. */
  static final String MOUNTS = "/run/lab";

  static final String SCRIPT = "lab.sh";

  private static final Duration SILENCE_LIMIT = Duration.ofMinutes(45);

  private Lab() {}

  /**
   * Runs {@code campaign} in a new lab, and passes on its output. The export starts with a copy of
   * the sibling {@code aged} of {@code directory} as {@code store}, which is copied back at the
   * end.
   *
   * @param directory is created; the only one of this machine that the lab can write to
   */
  static void run(Path directory, Settings settings, List<String> campaign, Consumer<String> output)
      throws IOException, InterruptedException {
    if (!directory.toString().matches("(?!/run/)[\\w/.+-]+")) {
      throw new IOException("A lab cannot use " + directory + ". Set TMPDIR to a plain path.");
    }
    Path init = Files.createDirectory(directory).resolve(SCRIPT);
    try (InputStream script = Lab.class.getResourceAsStream(SCRIPT)) {
      Files.copy(script, init);
    }
    Files.setPosixFilePermissions(init, PosixFilePermissions.fromString("rwx------"));
    Files.writeString(
        directory.resolve("settings"),
        "protocol=%s\noptions=%s\nlease=%d\ncampaign=(%s)\n"
            .formatted(
                settings.protocol(),
                quote(settings.mountOptions()),
                Settings.LEASE_SECONDS,
                campaign.stream().map(Lab::quote).collect(Collectors.joining(" "))));
    Path disk = directory.resolve("disk");
    Launcher.of("mkfs.ext4", "-q", "-E", "lazy_journal_init", disk.toString(), "8G").run();

    // The namespaces keep the kernel off the network, and end all its processes with this JVM.
    // It needs its own session, because it signals its process group when it powers off.
    Launcher kernel =
        Launcher.of("setpriv", "--pdeathsig", "KILL")
            .arguments("unshare", "--net", "--pid", "--kill-child", "timeout", "0", "setsid", "-w")
            .arguments("linux.uml", "mem=1536M", "quiet", "con=null", "con0=null,fd:1")
            .arguments("rootfstype=hostfs", "ro", "init=" + init)
            .arguments("ubda=" + disk, "uml_dir=" + directory)
            .environment("TMPDIR", "/dev/shm");
    try (ChildProcess lab = kernel.start();
        PrintWriter console =
            new PrintWriter(Files.newBufferedWriter(directory.resolve("console.log")), true)) {
      for (String line; (line = lab.readLine(SILENCE_LIMIT)) != null; ) {
        console.println(line);
        if (line.contains(OUTPUT)) {
          output.accept(line.substring(line.indexOf(OUTPUT) + OUTPUT.length()));
        }
      }
      lab.endsWithin(Duration.ofSeconds(10));
    } catch (TimeoutException e) {
      throw new IOException("The lab hangs. Its logs are in " + directory, e);
    }
    if (!Files.exists(directory.resolve("finished"))) {
      throw new IOException("The lab did not finish. See lab.log and console.log in " + directory);
    }
    Files.delete(disk);
  }

  private static String quote(String word) {
    return "'" + word.replace("'", "'\\''") + "'";
  }
}
