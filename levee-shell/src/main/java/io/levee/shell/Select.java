package io.levee.shell;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.levee.store.Bytes;
import io.levee.store.Collections;
import io.levee.store.Item;
import io.levee.store.ItemRequest;
import io.levee.store.MessageStore;
import io.levee.store.Page;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import io.levee.store.StoreTransaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * {@code SELECT * FROM}: the committed records of a collection in key order, or one record as the
 * open transaction sees it.
 */
record Select(TableName table, Optional<String> identity, int limit) implements Statement {

  private static final long MOST_BYTES = 64 << 20;

  @Override
  public ObjectNode run(Session session) {
    String collection = session.nameOf(table);
    MessageStore store = session.shell().store();
    if (store.topics().find(collection).isPresent()
        && store.collections().find(collection).isEmpty()) {
      throw new StoreException(
          Code.UNKNOWN_COLLECTION,
          "%s is a log topic, and SELECT reads collections. Use READ FROM.".formatted(collection));
    }
    return identity
        .map(one -> session.change(tx -> outcomeOf(find(tx, collection, Bytes.utf8(one)))))
        .orElseGet(() -> browse(session, collection));
  }

  private static Session.Outcome outcomeOf(List<Item> items) {
    return committed -> Answers.records(items);
  }

  private static List<Item> find(StoreTransaction tx, String collection, Bytes key) {
    return tx.get(collection, key).map(value -> new Item(key, value)).stream().toList();
  }

  /** A truncated result says that there are more records. */
  private ObjectNode browse(Session session, String collection) {
    Collections collections = session.shell().store().collections();
    List<Item> items = new ArrayList<>();
    ItemRequest request = ItemRequest.first(limit);
    long bytes = 0;
    boolean more = true;
    boolean left = false;
    while (more) { // a page also has a byte limit
      Page<Item> page = collections.browse(collection, request);
      items.addAll(page.items());
      bytes += page.items().stream().mapToLong(item -> item.value().size()).sum();
      if (bytes > MOST_BYTES) {
        throw Refusal.WRONG_OPTION.because(
            "The first %d records exceed the result limit of %d bytes. Use a smaller LIMIT."
                .formatted(items.size(), MOST_BYTES));
      }
      left = page.more() || items.size() > limit;
      more = page.more() && items.size() < limit;
      request = more ? request.after(items.getLast().key()) : request;
    }
    ObjectNode answer = Answers.records(items.subList(0, Math.min(limit, items.size())));
    return left ? answer.put("more", true) : answer;
  }
}
