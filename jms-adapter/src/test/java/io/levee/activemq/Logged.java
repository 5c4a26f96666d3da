package io.levee.activemq;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;

/** What an operator reads in the log of the tests' process from some moment on. */
public final class Logged {

  /** As {@code log4j2-test.properties} names it. */
  private static final Path FILE = Path.of("target", "tests.log");

  private final long from;

  private Logged(long from) {
    this.from = from;
  }

  public static Logged fromNowOn() {
    return new Logged(FILE.toFile().length());
  }

  public List<String> lines() {
    try (RandomAccessFile file = new RandomAccessFile(FILE.toFile(), "r")) {
      file.seek(from);
      byte[] since = new byte[(int) (file.length() - from)];
      file.readFully(since);
      return new String(since, UTF_8).lines().toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public boolean has(String words) {
    return lines().stream().anyMatch(line -> line.contains(words));
  }
}
