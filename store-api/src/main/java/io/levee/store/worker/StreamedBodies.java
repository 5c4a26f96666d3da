package io.levee.store.worker;

import io.levee.store.Bytes;
import io.levee.store.Content;
import io.levee.store.ContentWriter;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.StoreException;
import io.levee.store.StoreTransaction;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The bodies that one attempt streams on its thread. A body is written outside any transaction, so
 * it would stay on disk until the next open if the attempt failed. Stores report their bodies to
 * {@code track}.
 *
 * <p>A handler's attempt also owns the bodies that other threads begin while it runs, once it
 * passes them to its transaction. An older body is never discarded: the next attempt may need it.
 */
public final class StreamedBodies {

  private static final ThreadLocal<StreamedBodies> CURRENT = new ThreadLocal<>();

  /** The running attempts whose transactions are {@linkplain #watch watched}. */
  private static final Set<StreamedBodies> WATCHING = ConcurrentHashMap.newKeySet();

  private final MessageStore store;
  private final StreamedBodies outer;
  private final List<TrackedWriter> writers = new ArrayList<>(0);
  private final List<Content> contents = new ArrayList<>(0);

  private final Queue<Content> passed = new ConcurrentLinkedQueue<>();

  /** The lowest id of a body that was begun during the attempt. A store's ids only rise. */
  private final AtomicLong firstNewId = new AtomicLong(Long.MAX_VALUE);

  private StreamedBodies(MessageStore store, StreamedBodies outer) {
    this.store = store;
    this.outer = outer;
  }

  /** Runs {@code attempt}. If it throws, discards what it streamed and no message uses. */
  public static <T> T discardOnFailure(MessageStore store, Supplier<T> attempt) {
    StreamedBodies bodies = new StreamedBodies(store, CURRENT.get());
    CURRENT.set(bodies);
    try {
      T result = attempt.get();
      StreamedBodies enclosing = innermost(bodies.outer, store);
      if (enclosing != null) { // it may use the bodies that this attempt has left over
        enclosing.writers.addAll(bodies.writers);
        enclosing.contents.addAll(bodies.contents);
      }
      return result;
    } catch (Throwable e) {
      bodies.discard(e);
      throw e;
    } finally {
      WATCHING.remove(bodies);
      CURRENT.set(bodies.outer);
    }
  }

  /** Returns a view of the current attempt's transaction that notes the bodies passed to it. */
  static StoreTransaction watch(StoreTransaction transaction) {
    StreamedBodies attempt = CURRENT.get();
    if (attempt == null) {
      return transaction;
    }
    WATCHING.add(attempt);
    return WatchedTransaction.of(transaction, attempt.passed::add);
  }

  /** Returns the writer to give to the caller of {@link MessageStore#newContent}. */
  public static ContentWriter track(MessageStore store, ContentWriter writer) {
    StreamedBodies attempt = innermost(CURRENT.get(), store);
    TrackedWriter tracked = new TrackedWriter(writer, watching(store));
    if (attempt != null) {
      attempt.writers.add(tracked);
    }
    return tracked;
  }

  /** Returns {@code written}, the result of {@link MessageStore#writeContents}. */
  public static List<Content> track(MessageStore store, List<Content> written) {
    StreamedBodies attempt = innermost(CURRENT.get(), store);
    if (attempt != null) {
      attempt.contents.addAll(written);
    }
    watching(store).forEach(firstNewId -> written.forEach(body -> lower(firstNewId, body)));
    return written;
  }

  private static List<AtomicLong> watching(MessageStore store) {
    return WATCHING.stream()
        .filter(attempt -> attempt.runsOn(store))
        .map(attempt -> attempt.firstNewId)
        .toList();
  }

  private static void lower(AtomicLong firstNewId, Content body) {
    firstNewId.accumulateAndGet(body.contentId(), Math::min);
  }

  /** A wrapper of the store is recognised by a part of the store that it passes through. */
  private boolean runsOn(MessageStore other) {
    return store.equals(other) || store.dtx().equals(other.dtx());
  }

  /** Other stores are left alone: an embedded broker's send, for example, outlives the attempt. */
  private static StreamedBodies innermost(StreamedBodies from, MessageStore store) {
    StreamedBodies attempt = from;
    while (attempt != null && !attempt.runsOn(store)) {
      attempt = attempt.outer;
    }
    return attempt;
  }

  private void discard(Throwable failure) {
    passed.stream().filter(body -> body.contentId() >= firstNewId.get()).forEach(contents::add);
    if (writers.isEmpty() && contents.isEmpty()) {
      return;
    }
    boolean interrupted = Thread.interrupted();
    try {
      for (TrackedWriter writer : writers) {
        if (writer.finished == null) {
          cleanUp(writer::close, failure);
        } else {
          contents.add(writer.finished);
        }
      }
      cleanUp(() -> store.discardAll(contents), failure);
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private static void cleanUp(Runnable step, Throwable failure) {
    try {
      step.run();
    } catch (StoreException e) {
      failure.addSuppressed(e); // the next open erases the body
    }
  }

  private static final class TrackedWriter implements ContentWriter {
    private final ContentWriter writer;
    private final List<AtomicLong> firstNewIds; // of the attempts that ran when it was begun
    private volatile Content finished;

    TrackedWriter(ContentWriter writer, List<AtomicLong> firstNewIds) {
      this.writer = writer;
      this.firstNewIds = firstNewIds;
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
      writer.write(bytes, offset, length);
    }

    @Override
    public void write(Bytes bytes) {
      writer.write(bytes);
    }

    @Override
    public Content finish() {
      finished = writer.finish();
      firstNewIds.forEach(firstNewId -> lower(firstNewId, finished));
      return finished;
    }

    @Override
    public void close() {
      writer.close();
    }
  }

  /**
   * Reports the streamed bodies that are passed to a transaction. As a proxy, it covers every
   * operation that takes a {@link Message}.
   */
  private static final class WatchedTransaction implements InvocationHandler {

    private static final Class<?>[] TYPES = {StoreTransaction.class};

    private final StoreTransaction transaction;
    private final Consumer<Content> bodies;

    private WatchedTransaction(StoreTransaction transaction, Consumer<Content> bodies) {
      this.transaction = transaction;
      this.bodies = bodies;
    }

    static StoreTransaction of(StoreTransaction transaction, Consumer<Content> bodies) {
      return (StoreTransaction)
          Proxy.newProxyInstance(
              TYPES[0].getClassLoader(), TYPES, new WatchedTransaction(transaction, bodies));
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // a proxy equals only itself
    public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
      if (method.getDeclaringClass() == Object.class && method.getName().equals("equals")) {
        return proxy == arguments[0];
      }
      for (int index = 0; arguments != null && index < arguments.length; index++) {
        if (arguments[index] instanceof Message message && message.body() instanceof Content body) {
          bodies.accept(body);
        }
      }
      try {
        return method.invoke(transaction, arguments);
      } catch (InvocationTargetException e) {
        throw e.getCause();
      }
    }
  }
}
