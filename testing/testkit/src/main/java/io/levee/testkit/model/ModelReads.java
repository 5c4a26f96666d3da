package io.levee.testkit.model;

import static io.levee.store.StoreException.Code.CONFLICT;
import static io.levee.store.StoreException.Code.NOT_A_TOPIC;
import static io.levee.store.StoreException.Code.POSITION_OUT_OF_RANGE;
import static io.levee.testkit.model.ModelCommit.refuseUnless;

import io.levee.store.Bytes;
import io.levee.store.topic.Seek;
import io.levee.store.topic.TopicPage;
import io.levee.testkit.model.ModelTopicView.ModelReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/** What a transaction of the model has read, and what its commit compares. Not thread-safe. */
final class ModelReads {

  private record Key(String collection, Bytes key) {}

  private final ModelStore model;
  private final Map<Key, Optional<Bytes>> values = new HashMap<>();
  private final Map<Long, Map<String, Long>> places = new HashMap<>();
  private final List<Expectation> expectations = new ArrayList<>();

  /** What a commit does first, and how a branch promises it. */
  record Expectation(Consumer<ModelState> atCommit, Consumer<ModelPrepare> promise) {}

  ModelReads(ModelStore model) {
    this.model = model;
  }

  List<Expectation> expectations() {
    return expectations;
  }

  void written(String collection, Bytes key, Optional<Bytes> value) {
    values.put(new Key(collection, key), value);
  }

  Optional<Bytes> get(String collection, Bytes key) {
    return values.computeIfAbsent(
        new Key(collection, key),
        read -> {
          Optional<Bytes> value = value(model.state(), read);
          Consumer<ModelState> check =
              state -> refuseUnless(value(state, read).equals(value), CONFLICT, read);
          expectations.add(
              new Expectation(
                  check, prepare -> prepare.expect(read.collection(), read.key(), check)));
          return value;
        });
  }

  private static Optional<Bytes> value(ModelState state, Key read) {
    return Optional.ofNullable(state.collection(read.collection()).get(read.key()));
  }

  void expectLast(String topic, long position) {
    expectations.add(
        new Expectation(
            state -> refuseUnless(state.topic(topic).last == position, CONFLICT, position),
            prepare -> prepare.refuse("expectLast")));
  }

  TopicPage read(String name, String reader, int limit) {
    ModelTopic topic = model.topic(name);
    long after = place(topic, reader).orElseGet(() -> topic.firstHeld(model.nowMillis()) - 1);
    TopicPage page = topic.forward(after, limit, model.nowMillis());
    if (page.next().offset() != after) {
      move(topic, reader, page.next().offset());
    }
    return page;
  }

  private OptionalLong place(ModelTopic topic, String reader) {
    Long own = places.computeIfAbsent(topic.id, id -> new HashMap<>()).get(reader);
    return own == null ? topic.reader(reader) : OptionalLong.of(own);
  }

  private void move(ModelTopic topic, String reader, long to) {
    OptionalLong from = place(topic, reader);
    places.get(topic.id).put(reader, to);
    String name = topic.name;
    Consumer<ModelState> move = state -> advance(state, name, topic.id, reader, from, to);
    expectations.add(new Expectation(move, prepare -> prepare.read(name, reader, to, move)));
  }

  void seek(String name, String reader, Seek to) {
    ModelTopic topic = model.topic(name);
    long position = topic.resolve(to, model.nowMillis());
    refuseUnless(position <= topic.last, POSITION_OUT_OF_RANGE, to);
    move(topic, reader, position);
  }

  private void advance(
      ModelState state, String name, long id, String reader, OptionalLong from, long to) {
    ModelTopic now = state.topic(name);
    refuseUnless(now.id == id, NOT_A_TOPIC, now.name);
    ModelReader.requireNoGroup(now, reader);
    refuseUnless(now.reader(reader).equals(from), CONFLICT, reader);
    ModelReader.checkName(model, reader);
    state.requireFree("reader", name, reader);
    now.readers.put(reader, to);
  }
}
