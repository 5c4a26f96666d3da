package io.levee.faults.swarm;

import io.levee.testkit.process.ChildProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The campaign's side of a {@link SwarmMain}. */
final class Child {

  enum Status {
    DONE,
    FAILED,
    DIED
  }

  /**
   * The answer to one command.
   *
   * @param text the result, or the error's code and message
   * @param warned whether Levee has logged a warning or an error meanwhile
   */
  record Reply(Status status, String text, List<Seen> seen, boolean warned) {

    boolean isDone() {
      return status == Status.DONE;
    }

    List<String> words() {
      return text.isEmpty() ? List.of() : List.of(text.split(" ", -1));
    }
  }

  /** A store with a stuck index takes 20 s to fail, and the machine may be overloaded. */
  private static final Duration SILENCE_LIMIT = Duration.ofMinutes(2);

  private static final Pattern WARNING = Pattern.compile("(WARN|ERROR) io\\.levee.*");
  private static final int MAX_LOGGED_CHARS = 600;

  private final ChildProcess process;
  private List<String> transcript = new ArrayList<>();
  private int uses;

  Child(ChildProcess process) {
    this.process = process;
  }

  /** Begins a use by a seed. */
  void assign(List<String> seedTranscript) {
    transcript = seedTranscript;
    uses++;
  }

  int uses() {
    return uses;
  }

  ChildProcess process() {
    return process;
  }

  Reply call(Object... words) throws InterruptedException, TimeoutException {
    submit(words);
    return reply();
  }

  void submit(Object... words) {
    String line = Stream.of(words).map(String::valueOf).collect(Collectors.joining("\t"));
    note("> " + line);
    try {
      process.sendLine(line);
    } catch (IOException e) {
      note("cannot send: " + e); // the process has ended, which the next reply tells
    }
  }

  Reply reply() throws InterruptedException, TimeoutException {
    List<Seen> seen = new ArrayList<>();
    boolean warned = false;
    for (String line = readLine(); line != null; line = readLine()) {
      if (line.startsWith(SwarmMain.SEEN)) {
        seen.add(Seen.parse(line.substring(SwarmMain.SEEN.length())));
        continue;
      }
      note(line);
      if (line.startsWith(SwarmMain.DONE) || line.startsWith(SwarmMain.FAILED)) {
        if (!seen.isEmpty()) {
          transcript.add("  seen " + seen.stream().map(Seen::id).toList());
        }
        Status status = line.startsWith(SwarmMain.DONE) ? Status.DONE : Status.FAILED;
        return new Reply(status, line.substring(line.indexOf(' ') + 1), seen, warned);
      }
      warned |= WARNING.matcher(line).matches();
    }
    return new Reply(Status.DIED, "the process has ended", seen, warned);
  }

  private String readLine() throws InterruptedException, TimeoutException {
    return process.readLine(SILENCE_LIMIT);
  }

  private void note(String text) {
    String shortened = text.substring(0, Math.min(text.length(), MAX_LOGGED_CHARS));
    transcript.add(System.currentTimeMillis() + " " + process.handle().pid() + " " + shortened);
  }
}
