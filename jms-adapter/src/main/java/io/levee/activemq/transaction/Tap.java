package io.levee.activemq.transaction;

import java.io.IOException;
import java.util.function.Consumer;
import org.apache.activemq.transport.TransportListener;

/** Passes commands to {@code commands}, and all other events to {@code next}. */
record Tap(TransportListener next, Consumer<Object> commands) implements TransportListener {

  @Override
  public void onCommand(Object command) {
    commands.accept(command);
  }

  @Override
  public void onException(IOException error) {
    next.onException(error);
  }

  @Override
  public void transportInterupted() {
    next.transportInterupted();
  }

  @Override
  public void transportResumed() {
    next.transportResumed();
  }
}
