package io.levee.cli.admin;

import io.levee.cli.console.ErrorLine;
import io.levee.engine.EngineException;
import io.levee.leveldb.edit.Edit;
import io.levee.leveldb.edit.EditCodec;
import io.levee.leveldb.edit.EditRequests;
import io.levee.leveldb.edit.UnknownEditOutcomeException;
import io.levee.leveldb.engine.session.RemoteSession;
import io.levee.leveldb.key.EditMark;
import java.io.IOException;
import java.util.List;

/** Sends edits to the process that has a store open. */
public final class OnlineEditor {

  private final RemoteSession session;
  private final long label;
  private final boolean dispatched;

  /** {@code running} comes from {@link OnlineOption}. */
  public OnlineEditor(Inspection running) {
    this(running, EditMark.NO_LABEL, false);
  }

  /**
   * Gives every request a label.
   *
   * @param dispatched whether a broker may disconnect the consumers that have the messages
   */
  public OnlineEditor(Inspection running, long label, boolean dispatched) {
    this.label = label;
    this.dispatched = dispatched;
    session = running.engine().service(RemoteSession.class).orElseThrow();
  }

  /**
   * Throws unless that process accepts edits now. A standby names the leader. With a label, it also
   * ends the edit.
   */
  public EditCodec.Owner requireAccepting() throws IOException {
    return EditCodec.readResult(
        session.edit(EditCodec.request(List.of(), label, false)), List.of());
  }

  /** Waits until they are applied, and records each outcome. */
  public void apply(List<Edit> edits) throws IOException {
    byte[] result;
    try {
      result = session.edit(EditCodec.request(edits, label, dispatched));
    } catch (EngineException e) {
      switch (e.code()) {
        case READ_ONLY, MISUSE, LOCKED -> throw e;
        default -> throw new UnknownEditOutcomeException(ErrorLine.of(e));
      }
    }
    try {
      EditCodec.readResult(result, edits);
    } catch (IOException e) {
      throw e.getMessage().startsWith(EditRequests.MALFORMED)
          ? new IOException(
              "The running store does not know this edit. Upgrade it to this command's version, or stop it and run the command again. "
                  + e.getMessage())
          : e;
    }
  }
}
