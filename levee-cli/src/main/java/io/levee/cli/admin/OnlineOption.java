package io.levee.cli.admin;

import io.levee.engine.EngineException;
import java.io.IOException;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The option with which a command changes a store through the process that has it open. */
public final class OnlineOption {

  /** Opens a stopped store. */
  public interface Opening<T> {
    T open() throws IOException;
  }

  private static final String HINT = " Or pass --online, to make the change through that process.";

  @Option(
      names = "--online",
      description = "If the store is running, make the change through its broker or application.")
  private boolean online;

  public boolean isGiven() {
    return online;
  }

  /** Empty without the option, and for a store that is not running. */
  public Optional<Inspection> openIfRunning(StorePlace place) throws IOException {
    if (!online) {
      return Optional.empty();
    }
    Optional<Inspection> stopped = Inspection.ifStopped(place.requireNoBackup());
    stopped.ifPresent(Inspection::close);
    return stopped.isPresent() ? Optional.empty() : Optional.of(Inspection.toEdit(place));
  }

  /** Names the option if {@code opening} finds the store in use. */
  public static <T> T whileStopped(Opening<T> opening) throws IOException {
    try {
      return opening.open();
    } catch (EngineException e) {
      throw e.code() == EngineException.Code.LOCKED
          ? new EngineException(e.code(), sentence(e.detail()) + HINT, e)
          : e;
    }
  }

  private static String sentence(String text) {
    return text.endsWith(".") ? text : text + ".";
  }
}
