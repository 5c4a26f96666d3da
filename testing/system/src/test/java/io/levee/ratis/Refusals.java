package io.levee.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/** Checks that bad input is refused and that no file is changed by it. */
public final class Refusals {

  /** Locking a directory writes these files. They hold no data. */
  private static final String LOCK_FILES = "levee\\.(lock|epoch\\..*)";

  private Refusals() {}

  /** Returns the message of the refusal. */
  public static String refusal(Code code, Path unchanged, ThrowingCallable call)
      throws IOException {
    Map<Path, Integer> before = hashes(unchanged);
    StoreException refusal = catchThrowableOfType(StoreException.class, call);
    assertThat(refusal).as("a refusal").isNotNull();
    assertThat(refusal.code()).as(refusal.getMessage()).isEqualTo(code);
    assertThat(hashes(unchanged)).as("the files after: %s", refusal).isEqualTo(before);
    return refusal.getMessage();
  }

  private static Map<Path, Integer> hashes(Path directory) throws IOException {
    Map<Path, Integer> hashes = new TreeMap<>();
    if (Files.exists(directory)) {
      try (Stream<Path> files = Files.walk(directory)) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          if (!file.getFileName().toString().matches(LOCK_FILES)) {
            hashes.put(directory.relativize(file), Arrays.hashCode(Files.readAllBytes(file)));
          }
        }
      }
    }
    return hashes;
  }
}
