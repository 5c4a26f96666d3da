package io.levee.cli.console;

import io.levee.engine.EngineException;
import io.levee.leveldb.engine.directory.PrivateFiles;
import io.levee.store.PlainText;
import io.levee.store.StoreException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/** Says in one line why something could not be done. */
public final class ErrorLine {

  private ErrorLine() {}

  /** Returns the line for {@code failure}, preferring a store exception among its causes. */
  public static String of(Throwable failure) {
    return find(failure, StoreException.class)
        .or(() -> find(failure, EngineException.class))
        .map(ErrorLine::message)
        .orElseGet(() -> message(failure));
  }

  private static Optional<Throwable> find(Throwable failure, Class<? extends Throwable> type) {
    return Stream.iterate(failure, each -> each != null, Throwable::getCause)
        .filter(type::isInstance)
        .findFirst();
  }

  /** The message on one line, without leading error codes. */
  private static String message(Throwable failure) {
    String text = failure.getMessage();
    if (failure instanceof AccessDeniedException denied && denied.getFile() != null) {
      // Its message is only the path.
      text = PrivateFiles.denial(Path.of(denied.getFile())).orElse("Permission denied: " + text);
    }
    return text == null || text.isBlank()
        ? failure.getClass().getSimpleName()
        : PlainText.of(
            text.strip().replaceFirst("^(?:[A-Z_]+: )+", "").replaceAll("\\s*\\R\\s*", " "));
  }
}
