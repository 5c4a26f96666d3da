package io.levee.leveldb.tools.repair;

import io.levee.leveldb.key.DeadLetterRecord;
import io.levee.leveldb.key.DelayedEntryRecord;
import io.levee.leveldb.key.EntryRecord;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.KeyShapes;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.PreparedRecord;
import io.levee.leveldb.key.RetainedRecord;
import io.levee.leveldb.tools.repair.context.BranchSurvey;
import io.levee.leveldb.tools.repair.context.LostAndFound;
import io.levee.leveldb.tools.repair.context.Rebuild;
import io.levee.leveldb.tools.repair.context.SourceRecords;
import io.levee.store.Destination;
import io.levee.store.Destination.Kind;
import io.levee.store.DestinationOptions;
import io.levee.store.Message;
import io.levee.store.NameResolver;
import io.levee.store.NameResolver.Declaration;
import io.levee.store.PriorityLanes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Predicate;

/** Gives a name and options to each destination that has lost its {@code DESTINATION} record. */
final class DestinationNaming {

  private final Rebuild rebuild;
  private final SourceRecords source;
  private final BranchSurvey branches;
  private final Collection<DestinationState> states;
  private final Set<Destination> damagedNames;
  private final Map<Destination, DestinationState> byName = new HashMap<>();

  /**
   * {@code damagedNames} are the keys of records whose values, and so whose ids, are unreadable.
   */
  DestinationNaming(
      Rebuild rebuild,
      BranchSurvey branches,
      Collection<DestinationState> states,
      Set<Destination> damagedNames) {
    this.rebuild = rebuild;
    this.source = rebuild.source();
    this.branches = branches;
    this.states = states;
    this.damagedNames = damagedNames;
  }

  /** Tries the evidence from the strongest to the weakest. */
  void assign() {
    states.stream().filter(state -> state.declared).forEach(state -> byName.put(state.name, state));
    byName.values().forEach(this::findAddedLanes);
    Set<Integer> channels = source.owners(KeyFamily.DEAD_LETTER);
    for (DestinationState state : nameless()) {
      inspect(state);
      originName(state, channels).ifPresent(name -> claim(state, name, "its dead letters"));
      resolve(state);
    }
    pairWithOnly(damagedNames, "the key of its damaged record");
    pairWithOnly(referencedChannels(), "the options of another destination");
    for (DestinationState state : nameless()) {
      Kind kind = state.provenKind.orElse(Kind.QUEUE);
      Predicate<String> taken = name -> byName.containsKey(new Destination(kind, name));
      state.name = new Destination(kind, LostAndFound.name(state.id, taken));
      byName.put(state.name, state);
      state.losses.note("Its name is lost.");
    }
    for (Destination name : damagedNames) {
      if (!byName.containsKey(name)) {
        rebuild
            .report()
            .note(
                "The record of %s is damaged. Look for its messages in the %s destinations."
                    .formatted(name, LostAndFound.PREFIX));
      }
    }
  }

  private List<DestinationState> nameless() {
    return states.stream().filter(state -> state.name == null).toList();
  }

  /** A record that may be outdated may be older than the queue's priority lanes. */
  private void findAddedLanes(DestinationState state) {
    if (state.options.lanes() == 1 && source.isUncertain(Keys.destination(state.name))) {
      proveLanes(state);
      state.options = state.options.withLanes(state.provenLanes > 1 ? PriorityLanes.COUNT : 1);
    }
  }

  /** Counts the lanes that the surviving keys show. Returns whether they show a delayed job. */
  private boolean proveLanes(DestinationState state) {
    for (int lane = state.provenLanes; lane < DestinationOptions.MAX_LANES; lane++) {
      if (state.currentCounters().isEmpty()
          && source.firstKey(Keys.entries(state.id, lane, 1, Keys.FENCE)).isPresent()) {
        state.provenLanes = lane + 1;
      }
    }
    state.provenLanes = Math.max(state.provenLanes, branches.lanes(state.id));
    boolean[] hasJobs = {branches.isQueue(state.id)};
    source.scan(
        state.delayedKeys(),
        DelayedEntryRecord::jobOf,
        (key, job, stored) -> {
          hasJobs[0] |= job.isPresent();
          job.ifPresent(each -> state.provenLanes = Math.max(state.provenLanes, each.lane() + 1));
        });
    return hasJobs[0];
  }

  /** Derives the kind and the number of lanes from the surviving keys. */
  private void inspect(DestinationState state) {
    boolean hasJobs = proveLanes(state);
    Optional<EntryRecord> first =
        source.first(MessageCopier.live(state, 0), 1, EntryRecord::fromBytes).stream().findFirst();
    if (state.provenLanes > 1 || hasJobs) {
      state.provenKind = Optional.of(Kind.QUEUE);
    } else if (state.subscriptions.hasTraces()) {
      state.provenKind = Optional.of(Kind.TOPIC);
    } else if (first.filter(entry -> entry.originId() != 0).isPresent()
        || branches.isChannel(state.id)) {
      state.provenKind = Optional.of(Kind.DEAD_LETTER_CHANNEL);
    }
    state.options = DestinationOptions.DEFAULT.withLanes(state.provenLanes);
    state.optionsGuessed = true;
    state.createdAtMillis = rebuild.nowMillis();
  }

  private Optional<Destination> originName(DestinationState state, Set<Integer> channels) {
    return channels.stream()
        .map(channel -> Keys.deadLettersFrom(channel, state.id, 0))
        .flatMap(range -> source.first(range, 1, DeadLetterRecord::fromBytes).stream())
        .map(DeadLetterRecord::origin)
        .findFirst();
  }

  private void resolve(DestinationState state) {
    List<Declaration> answers = answers(state);
    if (!answers.isEmpty()) { // the application's policy, even if none of its names fits
      DestinationOptions its = answers.get(0).options();
      state.options = its.withLanes(state.provenLanes);
    }
    Optional<Declaration> best =
        LostAndFound.mostFrequent(answers.stream().filter(answer -> fits(state, answer)));
    best.ifPresent(answer -> {
      state.options = answer.options();
      state.optionsGuessed = false;
      state.provenKind = Optional.of(answer.destination().kind());
      claim(state, answer.destination(), "its messages or subscriptions");
    });
  }

  /** A subscription knows its topic, while a message may have been moved, so it is asked first. */
  private List<Declaration> answers(DestinationState state) {
    NameResolver names = rebuild.names();
    List<Declaration> answers = new ArrayList<>();
    state.subscriptions.subscribers().forEach(each -> names.topicOf(each).ifPresent(answers::add));
    if (!answers.isEmpty()) {
      return answers;
    }
    BodyCopier bodies = new BodyCopier(rebuild);
    BiFunction<byte[], byte[], Optional<Declaration>> ask =
        (key, stored) -> {
          EntryRecord entry = EntryRecord.fromBytes(key, stored);
          return names.destinationOf(entry.header(), bodies.start(entry));
        };
    for (int lane = 0; lane < state.provenLanes; lane++) {
      source
          .first(MessageCopier.live(state, lane), LostAndFound.SAMPLES, ask)
          .forEach(answer -> answer.ifPresent(answers::add));
    }
    source.first(state.delayedKeys(), LostAndFound.SAMPLES, DelayedEntryRecord::jobOf).stream()
        .flatMap(Optional::stream)
        .flatMap(
            job -> names.destinationOf(job.entry().header(), bodies.start(job.entry())).stream())
        .forEach(answers::add);
    branches
        .preparedKey(state.id)
        .flatMap(key -> source.find(key, PreparedRecord::fromBytes))
        .flatMap(each -> names.destinationOf(each.entry().header(), bodies.start(each.entry())))
        .ifPresent(answers::add);
    source
        .find(Keys.retained(state.id), RetainedRecord::fromBytes)
        .map(RetainedRecord::message)
        .flatMap(each -> names.destinationOf(each.header(), ((Message.Inline) each.body()).bytes()))
        .ifPresent(answers::add);
    return answers;
  }

  private static boolean fits(DestinationState state, Declaration answer) {
    int lanes = answer.options().lanes();
    return canBe(state, answer.destination())
        && (lanes == 1 || answer.destination().kind() == Kind.QUEUE)
        && (state.oldCounters().isPresent()
            ? lanes == state.provenLanes
            : lanes >= state.provenLanes);
  }

  private static boolean canBe(DestinationState state, Destination name) {
    return state.provenKind.filter(kind -> kind != name.kind()).isEmpty();
  }

  private Set<Destination> referencedChannels() {
    Set<Destination> channels = new TreeSet<>();
    states.stream()
        .flatMap(state -> state.options.deadLetterChannel().stream())
        .forEach(name -> channels.add(Destination.deadLetterChannel(name)));
    boolean kindsKnown =
        nameless().stream()
            .allMatch(state -> state.provenKind.isPresent()); // others could be mistaken for one
    return kindsKnown ? channels : Set.of();
  }

  /** Pairs a free name with a nameless destination if neither could go with another. */
  private void pairWithOnly(Set<Destination> names, String evidence) {
    List<Destination> free = names.stream().filter(name -> !byName.containsKey(name)).toList();
    List<DestinationState> nameless = nameless();
    for (Kind kind : Kind.values()) {
      List<Destination> ofKind = free.stream().filter(name -> name.kind() == kind).toList();
      if (ofKind.size() == 1) {
        Destination name = ofKind.get(0);
        List<DestinationState> fitting = nameless.stream().filter(s -> canBe(s, name)).toList();
        if (fitting.size() == 1
            && free.stream().filter(each -> canBe(fitting.get(0), each)).count() == 1) {
          claim(fitting.get(0), name, evidence);
        }
      }
    }
  }

  private void claim(DestinationState state, Destination name, String evidence) {
    DestinationState holder = byName.get(name);
    if (state.name != null || !canBe(state, name)) {
      return;
    }
    if (holder != null && holder.id < state.id && isOnlyAName(holder)) {
      states.remove(holder); // the outdated record of an earlier destination of that name
    } else if (holder != null) {
      state.losses.note("It may belong to %s, but that name is taken.", name);
      return;
    }
    state.name = name;
    state.provenKind = Optional.of(name.kind());
    state.losses.note("Its name was recovered from %s.", evidence);
    byName.put(name, state);
  }

  private boolean isOnlyAName(DestinationState state) {
    return state.oldCounters().isEmpty()
        && !state.subscriptions.hasRecords()
        && !state.hadSchedule
        && !branches.destinations().contains(state.id)
        && source.firstKey(KeyShapes.ownedBy(KeyFamily.ENTRY, state.id)).isEmpty();
  }
}
