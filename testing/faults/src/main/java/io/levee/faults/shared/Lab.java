package io.levee.faults.shared;

import io.levee.faults.harness.Campaign;
import io.levee.faults.harness.Option;
import io.levee.faults.harness.Options;
import io.levee.faults.harness.Run;
import io.levee.faults.harness.Runner;
import io.levee.faults.history.Entry;
import io.levee.faults.system.Build;
import io.levee.testkit.process.ChildProcess;
import io.levee.testkit.process.Launcher;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;

/**
 * Hosts a series in a user-mode Linux kernel whose init is {@code lab.sh}. The directory of the
 * series is the only one of this machine that the lab can write to. The export starts with a copy
 * of its subdirectory {@code aged} as {@code store}, which is copied back at the end.
 *
 * @param main gets the campaign's name, the series and the options, and calls {@link #runInside}
 * @param preparation runs on this machine first
 */
public record Lab(String campaign, Class<?> main, Campaign.Host preparation)
    implements Campaign.Host {
  public static final Option PROTOCOL =
      Option.choice("--protocol", "of the file server", "nfs", "smb");
  public static final Option MOUNT_OPTIONS =
      Option.text("--mount-options", "LIST", "default vers=4.1 for nfs, and vers=3.0 for smb");

  /** Inside the lab, holds the mounts {@code a} and {@code b}, and the server's {@code export}. */
  static final String MOUNTS = "/run/lab";

  static final String TEMPORARY = MOUNTS + "/tmp";
  static final String SCRIPT = "lab.sh";

  /** The shortest that Linux's NFS server allows. */
  static final Duration LEASE = Duration.ofSeconds(10);

  /** How far the campaign's priority is above the usual one. */
  static final int PRIORITY = 15;

  /** Marks the campaign's lines among the kernel's on the console. */
  private static final String OUTPUT = "campaign: ";

  private static final List<String> JVM_OPTIONS =
      List.of(
          "-Xmx512m",
          "-Djava.io.tmpdir=" + TEMPORARY,
          "-Dorg.slf4j.simpleLogger.defaultLogLevel=error");

  private static final String FINDINGS = "findings.txt";
  private static final String TALLY = "tally.txt";
  private static final Duration SILENCE_LIMIT = Duration.ofMinutes(45);

  @Override
  public void run(Run run) throws Exception {
    preparation.run(run);
    List<String> command = new ArrayList<>(List.of("nice", "-n", "-" + PRIORITY));
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(Build.OPTIONS);
    command.addAll(JVM_OPTIONS);
    command.addAll(
        List.of("-cp", run.build().classPath(), main.getName(), campaign, "" + run.number()));
    command.addAll(run.options().words());
    boot(run, command);
    run.tally().addAll(run.directory().resolve(TALLY));
    Files.readAllLines(run.directory().resolve(FINDINGS)).stream()
        .map(Entry::parse)
        .forEach(run.history()::write);
  }

  /** Runs a series in this lab, and leaves its findings and counts for {@link #run}. */
  public static void runInside(Campaign<?> campaign, Options options, int series) throws Exception {
    Runner<?> runner = new Runner<>(campaign, options, home(), System.out);
    List<Entry> findings = runner.runOnly(series, Build.inherited(Path.of(TEMPORARY))).findings();
    Files.write(home().resolve(FINDINGS), findings.stream().map(Entry::toString).toList());
    runner.tally().write(home().resolve(TALLY));
  }

  /** Inside the lab, returns the directory that it shares with the machine. */
  static Path home() {
    return Path.of("").toAbsolutePath();
  }

  private static void boot(Run run, List<String> campaign)
      throws IOException, InterruptedException {
    Path directory = run.directory().toRealPath();
    String protocol = run.options().text(PROTOCOL);
    if (!directory.toString().matches("(?!/run/)[\\w/.+-]+")) {
      throw new IOException("A lab cannot use " + directory + ". Set TMPDIR to a plain path.");
    }
    Path init = directory.resolve(SCRIPT);
    try (InputStream script = Lab.class.getResourceAsStream(SCRIPT)) {
      Files.copy(script, init);
    }
    Files.setPosixFilePermissions(init, PosixFilePermissions.fromString("rwx------"));
    Files.writeString(
        directory.resolve("settings"),
        "protocol=%s\noptions=%s\nlease=%d\ncampaign=(%s)\n"
            .formatted(
                protocol,
                quote(
                    run.options()
                        .optional(MOUNT_OPTIONS)
                        .orElse(protocol.equals("nfs") ? "vers=4.1" : "vers=3.0")),
                LEASE.toSeconds(),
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
          String text = line.substring(line.indexOf(OUTPUT) + OUTPUT.length());
          run.print("lab " + run.number() + ": " + text.strip());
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
