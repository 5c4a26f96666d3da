package io.levee.faults.store;

import io.levee.faults.store.child.Event;
import io.levee.faults.store.child.InspectorMain;
import io.levee.faults.store.child.StoreSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;

/** A pool of {@link InspectorMain} processes. */
public final class Inspectors implements AutoCloseable {

  private final ProductBuild build;
  private final Deque<StoreProcess> idle = new ConcurrentLinkedDeque<>();

  public record Request(
      InspectorMain.Mode mode, Path directory, StoreSettings settings, long seed) {}

  Inspectors(ProductBuild build) {
    this.build = build;
  }

  /** Returns the events of one request. They go to {@code transcript} even if it throws. */
  public List<Event> inspect(Request request, List<Event> transcript)
      throws IOException, InterruptedException, BadRoundException {
    StoreProcess pooled = idle.poll();
    StoreProcess child = pooled == null ? start() : pooled;
    boolean reusable = false;
    try {
      List<Event> events = run(child, request, transcript);
      reusable = true;
      return events;
    } finally {
      if (reusable) {
        idle.push(child);
      } else {
        child.close();
      }
    }
  }

  /** As {@link #inspect}, in a JVM that has not loaded the native library yet. */
  public List<Event> inspectInNewJvm(Request request, List<Event> transcript)
      throws IOException, InterruptedException, BadRoundException {
    try (StoreProcess child = start()) {
      return run(child, request, transcript);
    }
  }

  private StoreProcess start() throws IOException {
    return StoreProcess.start(build.launcher(List.of(), InspectorMain.class));
  }

  private static List<Event> run(StoreProcess child, Request request, List<Event> transcript)
      throws IOException, InterruptedException, BadRoundException {
    child.send(
        String.join(
            " ",
            request.mode().name(),
            request.settings().format(),
            Long.toString(request.seed()),
            request.directory().toString()));
    boolean done;
    List<Event> events;
    try {
      done = child.await(Event.Type.DONE, 1);
    } finally {
      events = child.takeEvents();
      transcript.addAll(events);
    }
    Verdicts.requireNoError(events);
    if (!done) {
      throw Verdicts.abort(events);
    }
    return events;
  }

  @Override
  public void close() {
    idle.forEach(StoreProcess::close);
  }
}
