package io.levee.cli.broker;

import io.levee.activemq.LeveeFileLocker;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;

/** The lock of a broker's directory. Somebody at a terminal is told why nothing goes on. */
final class AnnouncingLocker extends LeveeFileLocker {

  private static final long ASK_AGAIN_MILLIS = 1_000;

  private final Path place;
  private final Consumer<String> whenLocked;

  /**
   * A lock of {@code place}.
   *
   * @param whenLocked told when another broker has it, before the wait; null for no wait
   */
  AnnouncingLocker(Path place, Consumer<String> whenLocked) {
    this.place = place;
    this.whenLocked = whenLocked;
    setDirectory(place.toFile());
    setLockAcquireSleepInterval(ASK_AGAIN_MILLIS);
  }

  @Override
  protected void beforeWait(IOException refusal) throws IOException {
    String why = place + " is locked by another broker";
    if (whenLocked == null) {
      throw new IOException(why + ". Stop that broker, or omit --no-wait.", refusal);
    }
    whenLocked.accept(why);
  }
}
