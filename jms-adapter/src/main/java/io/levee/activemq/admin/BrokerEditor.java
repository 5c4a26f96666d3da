package io.levee.activemq.admin;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import io.levee.activemq.destination.BrokerStores;
import io.levee.activemq.destination.DestinationStore;
import io.levee.activemq.destination.QueueStoreAdapter;
import io.levee.activemq.destination.StoreHandle;
import io.levee.activemq.destination.TopicStoreAdapter;
import io.levee.activemq.scheduler.StoredJobSchedulers;
import io.levee.activemq.schema.BrokerDestinations;
import io.levee.leveldb.AdapterHooks;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.edit.Edit;
import io.levee.leveldb.edit.Editor;
import io.levee.leveldb.edit.Operation;
import io.levee.leveldb.edit.StoreEditor;
import io.levee.leveldb.edit.Subject;
import io.levee.store.StoreException;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.TransportConnector;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.DestinationFilter;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.broker.region.Topic;
import org.apache.activemq.command.ActiveMQDestination;

/** Passes each edit to the part of the broker that owns its subject, or else to the store. */
public final class BrokerEditor implements Editor {

  static final String HELD = "held by an in-doubt XA branch";

  private final BrokerService service;
  private final StoreHandle handle;
  private final Supplier<StoredJobSchedulers> idleSchedulers;

  private BrokerEditor(
      BrokerService service, StoreHandle handle, Supplier<StoredJobSchedulers> idleSchedulers) {
    this.service = service;
    this.handle = handle;
    this.idleSchedulers = idleSchedulers;
  }

  /**
   * Lets the open store accept edits, also after it is reopened.
   *
   * @param idleSchedulers gives access to the jobs if the broker runs without its scheduler
   */
  public static void install(
      BrokerService service, StoreHandle handle, Supplier<StoredJobSchedulers> idleSchedulers)
      throws IOException {
    BrokerEditor editor = new BrokerEditor(service, handle, idleSchedulers);
    handle
        .gate()
        .forEachOpening(store -> {
          if (store instanceof LevelDbMessageStore own) {
            AdapterHooks.acceptEdits(own, editor);
          }
        });
  }

  @Override
  public void apply(List<Edit> edits, Client client) throws IOException {
    if (!service.isStarted() || service.isStopping()) {
      throw new IOException("The broker is starting or stopping. Try again later.");
    }
    try {
      for (List<Edit> group :
          edits.stream()
              .collect(groupingBy(BrokerEditor::kindAndPlace, LinkedHashMap::new, toList()))
              .values()) {
        applyAlike(group, client);
      }
    } catch (IOException | RuntimeException e) {
      throw e;
    } catch (Exception e) {
      throw new IOException(reason(e), e);
    }
  }

  /** Prefers a connector without TLS, for which the command needs no trust store. */
  @Override
  public Optional<String> url() throws IOException {
    Optional<String> secure = Optional.empty();
    for (TransportConnector connector : service.getTransportConnectors()) {
      try {
        URI uri = connector.getConnectUri();
        String scheme = uri == null ? "" : uri.getScheme();
        if (scheme.matches("tcp|nio|auto(\\+nio)?")) {
          return Optional.of("tcp://" + uri.getRawAuthority());
        }
        if (secure.isEmpty() && scheme.matches("(auto\\+)?(nio\\+)?ssl")) {
          secure = Optional.of("ssl://" + uri.getRawAuthority());
        }
      } catch (URISyntaxException e) {
        throw new IOException("The connector " + connector.getName() + " has an invalid URI.", e);
      }
    }
    return secure;
  }

  /** Prefers the store's reason, because the broker reports every failed commit as a rollback. */
  static String reason(Throwable failure) {
    for (Throwable each = failure; each != null; each = each.getCause()) {
      if (each instanceof StoreException) {
        return each.getMessage();
      }
    }
    return Objects.requireNonNullElse(failure.getMessage(), failure.toString());
  }

  private static List<Object> kindAndPlace(Edit edit) {
    Subject subject = edit.subject();
    int id = subject instanceof Subject.Stored stored ? stored.position().destinationId() : 0;
    return List.of(subject.getClass(), subject.location(), id);
  }

  private void applyAlike(List<Edit> edits, Client client) throws Exception {
    Subject first = edits.get(0).subject();
    BrokerStores stores = handle.opened();
    switch (first) {
      case Subject.Branch branch -> {
        for (Edit edit : edits) {
          client.requireWaiting();
          end(edit, branch.id().toString());
        }
      }
      case Subject.Damaged _ -> new SkipEditor(service.getBroker(), stores).apply(edits, client);
      case Subject.Removal _ -> {
        for (Edit edit : edits) {
          new RemovalEditor(service.getBroker(), stores, client).apply(edit);
        }
      }
      case Subject.Scheduled job -> {
        client.requireWaiting();
        removeJobs(job.scheduler(), edits, client);
      }
      case Subject.Stored stored when stores.find(stored.source()).isPresent() ->
          change(stores.find(stored.source()), stored.position().destinationId(), edits, client);
      case Subject.Whole all when stores.find(all.destination()).isPresent() ->
          change(stores.find(all.destination()), all.id(), edits, client);
      default -> {
        // the broker keeps none of it in memory
        new StoreEditor(stores.gate().unguarded()).apply(edits, client);
      }
    }
  }

  private void end(Edit edit, String id) throws Exception {
    BranchControl branches = new BranchControl(service, handle);
    switch (edit.operation().action()) {
      case COMMIT -> branches.commit(id);
      case ROLLBACK -> branches.rollback(id);
      default -> branches.forget(id);
    }
    edit.count(1);
  }

  private void removeJobs(String scheduler, List<Edit> edits, Client client) throws IOException {
    StoredJobSchedulers schedulers =
        service.getJobSchedulerStore() instanceof StoredJobSchedulers running
            ? running
            : idleSchedulers.get();
    Set<String> removed =
        schedulers.removeJobs(
            scheduler, edits.stream().map(BrokerEditor::jobId).toList(), client::labelled);
    for (Edit edit : edits) {
      if (removed.contains(jobId(edit))) {
        edit.count(1);
      } else {
        edit.leave(Edit.GONE);
      }
    }
  }

  private static String jobId(Edit edit) {
    return ((Subject.Scheduled) edit.subject()).id();
  }

  private void change(Optional<DestinationStore> found, int id, List<Edit> edits, Client client)
      throws Exception {
    Broker broker = service.getBroker();
    DestinationStore store = found.filter(it -> it.id() == id && !it.isRemoved()).orElse(null);
    Destination region = store == null ? null : region(broker, store.storeDestination());
    boolean purge = edits.get(0).subject() instanceof Subject.Whole;
    if (region instanceof Queue queue && store instanceof QueueStoreAdapter own) {
      QueueEditor editor = new QueueEditor(broker, queue, own, client);
      if (edits.get(0).operation().action() == Operation.Action.COUNT) {
        if (queue instanceof EditableQueue editable) {
          edits.get(0).found(editable.countUnstored());
        }
      } else if (purge) {
        editor.purge(edits.get(0));
      } else {
        editor.apply(edits);
      }
    } else if (region instanceof Topic topic && store instanceof TopicStoreAdapter own) {
      if (purge) {
        throw new IOException(
            "A request for " + store.storeDestination() + " must name each message.");
      }
      change(topic, own, edits, client);
    } else {
      edits.forEach(edit -> edit.leave(Edit.GONE));
    }
  }

  private void change(Topic topic, TopicStoreAdapter store, List<Edit> edits, Client client)
      throws Exception {
    TopicEditor editor = new TopicEditor(service.getBroker(), topic, store, client);
    Edit first = edits.get(0);
    editor.prepareTargets(edits);
    if (first.operation().action() == Operation.Action.FIND_CONSUMERS) {
      Disconnects.list(editor.consumers(edits), first);
    } else if (client.takesDispatched()) {
      Disconnects disconnects = Disconnects.of(service.getBroker());
      disconnects.keepingOut(
          topic.getDurableTopicSubs().keySet(),
          () -> {
            client.requireWaiting();
            disconnects.disconnect(editor.consumers(edits), first);
            editor.apply(edits);
          });
    } else {
      editor.apply(edits);
    }
  }

  /** The broker's queue or topic without its interceptors, or null if it has none. */
  static Destination region(Broker broker, io.levee.store.Destination storeDestination) {
    ActiveMQDestination name = BrokerDestinations.toJms(storeDestination);
    return unwrap(broker.getDestinationMap(name).get(name));
  }

  static Destination unwrap(Destination outermost) {
    Destination destination = outermost;
    while (destination instanceof DestinationFilter filter) {
      destination = filter.getNext();
    }
    return destination;
  }
}
