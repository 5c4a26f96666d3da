package io.levee.leveldb.engine.log;

import java.io.IOException;

/**
 * Bytes of a segment are permanently lost. Other I/O errors, such as too many open files, may be
 * transient.
 */
public final class DamagedSegmentException extends IOException {

  private static final long serialVersionUID = 1L;

  DamagedSegmentException(String message, Throwable cause) {
    super(message, cause);
  }
}
