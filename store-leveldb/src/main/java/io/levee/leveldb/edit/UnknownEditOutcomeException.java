package io.levee.leveldb.edit;

import java.io.IOException;

/** The failure of edits that may have been applied. */
public final class UnknownEditOutcomeException extends IOException {

  private static final long serialVersionUID = 1L;

  public UnknownEditOutcomeException(String message) {
    super(message);
  }
}
