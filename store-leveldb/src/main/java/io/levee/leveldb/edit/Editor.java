package io.levee.leveldb.edit;

import java.io.IOException;
import java.util.List;

/** Applies an operator's edits to a store. */
public interface Editor {

  /** The command that has asked for the edits. */
  interface Client {

    /** Throws once the command has ended. Call it just before each commit. */
    void requireWaiting() throws IOException;
  }

  /**
   * Applies {@code edits} durably, and records each outcome as soon as it is known. A message that
   * is moved is never in both places or in none.
   */
  void apply(List<Edit> edits, Client client) throws IOException;
}
