package io.levee.faults.store.child;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.levee.faults.system.Fingerprint;
import io.levee.store.Bytes;
import io.levee.store.CollectionInfo;
import io.levee.store.Destination;
import io.levee.store.DestinationInfo;
import io.levee.store.Item;
import io.levee.store.ItemRequest;
import io.levee.store.MessageStore;
import io.levee.store.Page;
import io.levee.store.PageRequest;
import io.levee.store.Position;
import io.levee.store.StoreException;
import io.levee.store.StoredMessage;
import java.io.ByteArrayOutputStream;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Prints every message and collection item of a store. */
final class StoreReader {

  private static final int PAGE_SIZE = 100;
  private static final Pattern WORKLOAD_NAME = Pattern.compile("w\\d\\.\\p{XDigit}+");

  private final MessageStore store;
  private final Map<String, Position> positions = new LinkedHashMap<>();

  private StoreReader(MessageStore store) {
    this.store = store;
  }

  /** Returns the positions of the messages by name. */
  static Map<String, Position> read(MessageStore store) {
    StoreReader reader = new StoreReader(store);
    ChildOutput.print(Event.Type.READ_START);
    attempt(reader::readAll);
    ChildOutput.print(Event.Type.READ_END);
    return reader.positions;
  }

  private void readAll() {
    for (DestinationInfo info : store.destinations()) {
      for (int lane = 0; lane < info.options().lanes(); lane++) {
        int current = lane;
        attempt(() -> readLane(info.destination(), current));
      }
    }
    for (CollectionInfo info : store.collections().list()) {
      attempt(() -> readCollection(info.name()));
    }
  }

  /** Continues after a refusal, because what follows may still have wrong bytes. */
  private static void attempt(Runnable read) {
    try {
      read.run();
    } catch (StoreException e) {
      boolean expected =
          e.code() == StoreException.Code.CORRUPT || e.code() == StoreException.Code.STORE_FAILED;
      ChildOutput.print(expected ? Event.Type.READ_REFUSED : Event.Type.ERROR, e.toString());
    }
  }

  private void readLane(Destination destination, int lane) {
    long after = 0;
    Page<StoredMessage> page;
    do {
      page = store.browse(destination, PageRequest.after(after, PAGE_SIZE).inLane(lane));
      for (StoredMessage message : page.items()) {
        attempt(() -> readMessage(destination, message));
        after = message.position().sequence();
      }
    } while (page.more());
  }

  private void readMessage(Destination destination, StoredMessage message) {
    String name = name(destination.name(), message.header());
    if (!isFromWorkload(message.header())) {
      name += "@" + message.position().lane() + "." + message.position().sequence();
    }
    Optional<Bytes> inline = message.body();
    byte[] body = inline.isPresent() ? inline.get().toArray() : readChunks(message);
    ChildOutput.print(Event.Type.ENTRY, name + " " + Fingerprint.of(body));
    positions.put(name, message.position());
  }

  private byte[] readChunks(StoredMessage message) {
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    while (body.size() < message.bodySize()) {
      Optional<Bytes> chunk = store.readChunk(message.position(), body.size());
      if (chunk.isEmpty()) {
        break; // the oracle sees a short body
      }
      body.writeBytes(chunk.get().toArray());
    }
    return body.toByteArray();
  }

  private void readCollection(String collection) {
    ItemRequest request = ItemRequest.first(PAGE_SIZE);
    Page<Item> page;
    do {
      page = store.collections().browse(collection, request);
      for (Item item : page.items()) {
        String fingerprint = Fingerprint.of(item.value().toArray());
        ChildOutput.print(Event.Type.ENTRY, name(collection, item.key()) + " " + fingerprint);
        request = request.after(item.key());
      }
    } while (page.more());
  }

  /** Recorded stores have arbitrary names and keys, which must fit into one word of an event. */
  private static String name(String container, Bytes key) {
    return isFromWorkload(key)
        ? container + "/" + key.toUtf8()
        : Fingerprint.of(container.getBytes(UTF_8)) + "/" + Fingerprint.of(key.toArray());
  }

  private static boolean isFromWorkload(Bytes key) {
    return WORKLOAD_NAME.matcher(key.toUtf8()).matches();
  }
}
