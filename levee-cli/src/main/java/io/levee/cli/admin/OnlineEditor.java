package io.levee.cli.admin;

import io.levee.cli.console.ErrorLine;
import io.levee.engine.EngineException;
import io.levee.leveldb.edit.Edit;
import io.levee.leveldb.edit.EditCodec;
import io.levee.leveldb.edit.UnknownOutcomeException;
import io.levee.leveldb.engine.backup.RemoteSession;
import java.io.IOException;
import java.util.List;

/** Sends edits to the process that has a store open. */
public final class OnlineEditor {

  private final RemoteSession session;

  /** {@code running} comes from {@link OnlineOption}. */
  public OnlineEditor(Inspection running) {
    session = running.engine().service(RemoteSession.class).orElseThrow();
  }

  /** Throws unless that process accepts edits now. A standby names the leader. */
  public void requireAccepting() throws IOException {
    EditCodec.readResult(session.edit(EditCodec.request(List.of())), List.of());
  }

  /** Waits until they are applied, and records each outcome. */
  public void apply(List<Edit> edits) throws IOException {
    byte[] result;
    try {
      result = session.edit(EditCodec.request(edits));
    } catch (EngineException e) {
      switch (e.code()) {
        case READ_ONLY, MISUSE, LOCKED -> throw e;
        default -> throw new UnknownOutcomeException(ErrorLine.of(e));
      }
    }
    EditCodec.readResult(result, edits);
  }
}
