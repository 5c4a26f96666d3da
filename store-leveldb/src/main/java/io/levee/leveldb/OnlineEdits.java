package io.levee.leveldb;

import io.levee.engine.Engine;
import io.levee.leveldb.edit.ArchiveHint;
import io.levee.leveldb.edit.EditRequests;
import io.levee.leveldb.edit.Editor;
import io.levee.leveldb.engine.directory.BrokerLayout;
import io.levee.leveldb.engine.session.EditEndpoint;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.LongSupplier;

/** Connects an open store's editor to the request channel of its engine. Thread-safe. */
final class OnlineEdits {

  private final Optional<EditEndpoint> endpoint;
  private final LongSupplier lastCommit;
  private EditEndpoint.Handler handler;
  private boolean closed;

  OnlineEdits(Engine engine, boolean readOnly, LongSupplier lastCommit) {
    this.lastCommit = lastCommit;
    endpoint = readOnly ? Optional.empty() : engine.service(EditEndpoint.class);
  }

  /** Lets the command name the archive when it prints how to undo an edit. */
  void noteArchive(Path archive) {
    endpoint.ifPresent(it -> ArchiveHint.write(it.directory(), archive));
  }

  /** A broker installs its own editor, because it has copies of the messages in memory. */
  void acceptUnlessBrokers(Editor editor) {
    if (endpoint.filter(it -> !BrokerLayout.isBrokersStore(it.directory())).isPresent()) {
      accept(editor);
    }
  }

  synchronized void accept(Editor editor) {
    if (!closed && endpoint.isPresent()) {
      handler = (request, wanted) -> EditRequests.answer(editor, request, wanted, lastCommit);
      endpoint.get().attach(handler);
    }
  }

  /** A node's engine outlives the store of its leadership. */
  synchronized void close() {
    closed = true;
    endpoint.ifPresent(it -> it.detach(handler));
  }
}
