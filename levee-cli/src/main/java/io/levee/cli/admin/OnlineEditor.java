package io.levee.cli.admin;

import io.levee.cli.console.ErrorLine;
import io.levee.engine.EngineException;
import io.levee.leveldb.edit.Edit;
import io.levee.leveldb.edit.EditCodec;
import io.levee.leveldb.edit.UnknownOutcomeException;
import io.levee.leveldb.engine.backup.RemoteSession;
import io.levee.leveldb.key.EditMark;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Sends edits to the process that has a store open. */
public final class OnlineEditor {

  private final RemoteSession session;
  private final long label;

  /** {@code running} comes from {@link OnlineOption}. */
  public OnlineEditor(Inspection running) {
    this(running, EditMark.NO_LABEL);
  }

  /** Gives every request a label. */
  public OnlineEditor(Inspection running, long label) {
    this.label = label;
    session = running.engine().service(RemoteSession.class).orElseThrow();
  }

  /**
   * Throws unless that process accepts edits now. A standby names the leader. With a label, it also
   * ends the edit.
   *
   * @return empty if the process runs a release without labels
   */
  public Optional<EditCodec.Owner> requireAccepting() throws IOException {
    return EditCodec.readResult(session.edit(EditCodec.request(List.of(), label)), List.of());
  }

  /** Waits until they are applied, and records each outcome. */
  public void apply(List<Edit> edits) throws IOException {
    byte[] result;
    try {
      result = session.edit(EditCodec.request(edits, label));
    } catch (EngineException e) {
      switch (e.code()) {
        case READ_ONLY, MISUSE, LOCKED -> throw e;
        default -> throw new UnknownOutcomeException(ErrorLine.of(e));
      }
    }
    EditCodec.readResult(result, edits);
  }
}
