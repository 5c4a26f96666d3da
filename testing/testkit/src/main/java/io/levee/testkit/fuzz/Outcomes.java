package io.levee.testkit.fuzz;

import io.levee.engine.EngineException;
import io.levee.store.StoreException;
import java.io.IOException;
import java.io.UncheckedIOException;

/** What a fuzz target accepts from a decoder: a result, or a {@code CORRUPT} error. */
public final class Outcomes {

  /** A call of a decoder. */
  public interface Decoding {
    void run() throws IOException;
  }

  private Outcomes() {}

  /** Runs {@code decoding} and throws every failure other than {@code CORRUPT}. */
  public static void allowCorrupt(Decoding decoding) {
    try {
      decoding.run();
    } catch (EngineException e) {
      if (e.code() != EngineException.Code.CORRUPT) {
        throw e;
      }
    } catch (StoreException e) {
      if (e.code() != StoreException.Code.CORRUPT) {
        throw e;
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Runs {@code decoding}, which must throw nothing. */
  public static void allowNoError(Decoding decoding) {
    try {
      decoding.run();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** An assertion that needs no test library on Jazzer's class path. */
  public static void check(boolean condition, String otherwise) {
    if (!condition) {
      throw new AssertionError(otherwise);
    }
  }
}
