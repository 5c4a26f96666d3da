package io.levee.spring.rows;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.leveldb.LevelDbMessageStore;
import io.levee.store.DeadLetter;
import io.levee.store.MessageStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The contract on H2, and the cases in which the database makes no difference. */
@Tag("slow")
final class TakeoverTest extends TakeoverContract {

  @Test
  void anInstanceThatHasStartedSinceTheLastHeartbeatKeepsItsJobs() {
    Instance a = start("a", PATIENT, NOT_LISTENING);
    Gate beaten = gate();
    a.line.afterCommitOf("update \\S*levee_instances .*", beaten::pass);
    a.listeners().start();
    beaten.awaitArrivals(1);
    int beats = a.line.heartbeats();
    Instance b = start("b", PATIENT);
    b.delay("job");

    a.listeners().stop();
    a.listeners().start(); // asks for one more heartbeat, which follows the takeovers
    beaten.open();
    soon().until(() -> a.line.heartbeats() > beats);

    assertThat(a.copies()).isZero();
    b.runDelayed();
    awaitOnly("job");
    assertThat(calls).extracting(Call::instance).containsExactly("b");
  }

  @Test
  void aDeadInstancesJobsRunElsewhereAndItsRestartDropsTheCopies() {
    Instance a = start("a");
    a.delay("one", "two");
    a.die();

    Instance b = start("b");
    b.awaitDelayed(2);
    b.runDelayed();
    awaitOnly("one", "two");

    start("a").enqueue("three");
    awaitOnly("one", "two", "three");
  }

  @Test
  void onlyAListenerTakesTheJobsOfAnInstanceThatDoesNotListen() {
    Instance web = instance("web").listeners().start();
    Instance idle = start("idle", NOT_LISTENING);
    Instance other = instance("other").listeners(Listeners.Other.class).start();
    web.enqueue("work");
    web.queues.enqueue("other", "other");
    awaitCommitted("other");
    other.awaitTakeoverTime();
    assertThat(idle.copies() + other.copies()).isZero();
    assertThat(rows()).containsExactly("work");

    idle.listeners().start();

    awaitOnly("work", "other");
    assertThat(calls("work")).extracting(Call::instance).containsExactly("idle");
  }

  @Test
  void aLivingListenerKeepsItsJobs() {
    Instance a = start("a");
    a.delay("kept");
    a.queues.enqueue("other", "taken");

    Instance b =
        instance("b").listeners(Listeners.Work.class, Listeners.Other.class).with(PATIENT).start();

    awaitCommitted("taken");
    assertThat(b.delayed("work")).isZero();
    a.runDelayed();
    awaitOnly("kept", "taken");
    assertThat(calls("kept")).extracting(Call::instance).containsExactly("a");
  }

  @Test
  void aPausedOwnerDoesNotRepeatWhatWasTakenFromIt() {
    Instance a = start("a");
    a.delay("one", "two", "three");
    a.line.pause();
    a.runDelayed();
    Instance b = start("b");
    b.awaitDelayed(3);
    b.runDelayed();
    awaitCommitted("one", "two", "three");

    a.line.resume();

    awaitOnly("one", "two", "three");
    assertThat(calls).extracting(Call::instance).containsExactly("b", "b", "b");
    b.close();
    a.enqueue("four");
    awaitOnly("one", "two", "three", "four");
  }

  @Test
  void aPausedJobOutsideATransactionRunsAgainElsewhere() {
    Gate sending = hold("mail");
    Instance a = instance("a").listeners(Listeners.Mail.class).start();
    a.queues.enqueue("mail", "mail");
    sending.awaitArrivals(1);
    a.line.pause();

    instance("b").listeners(Listeners.Mail.class).start();
    soon().until(() -> rows().isEmpty());
    sending.open();
    a.line.resume();

    awaitOnly("mail", "mail");
    assertThat(calls).extracting(Call::instance).containsExactly("a", "b");
  }

  @Test
  void aDeadLetterThatIsRetriedOnItsOldAndItsNewOwnerCommitsOnce() {
    fail("job", new Listeners.Fatal("no stock"));
    Instance a = start("a");
    a.enqueue("job");
    DeadLetter original = a.awaitDeadLetter();
    a.line.pause();
    heal("job");
    Instance b = start("b");

    b.retry(b.awaitDeadLetter());
    a.retry(original);
    a.line.resume();

    awaitOnly("job");
  }

  @Test
  void aCopyOfARunningDirectoryStartsInTheMiddleOfAJob() throws IOException {
    Gate running = hold("running");
    Instance a = start("a");
    a.enqueue("running");
    a.delay("delayed");
    running.awaitArrivals(1);
    backUp(a, "copy");

    Instance copy = start("copy");
    copy.enqueue("of the copy");
    a.enqueue("of the original");
    awaitCommitted("of the copy", "of the original");
    running.open();
    awaitCommitted("of the copy", "of the original", "running");

    a.die();
    copy.runDelayed();
    awaitOnly("of the copy", "of the original", "running", "delayed");
  }

  @Test
  void anOldBackupOfTheDirectoryRunsWhatIsUnfinished() throws IOException {
    Instance a = start("a");
    a.delay("finished since");
    backUp(a, "restored");
    a.runDelayed();
    awaitOnly("finished since");
    a.delay("enqueued since");
    a.awaitHeartbeats(2);
    a.close();

    Instance restored = start("restored");

    soon().until(() -> delayedJobs(restored), List.of("enqueued since")::equals);
    restored.runDelayed();
    awaitOnly("finished since", "enqueued since");
  }

  @Test
  void purgingACopyDoesNotDeleteTheOriginalsJobs() throws IOException {
    Instance a = start("a", NOT_LISTENING);
    a.enqueue("job");
    backUp(a, "copy");
    a.awaitHeartbeats(2);
    try (MessageStore store = openStore("copy")) {
      assertThat(store.purge(WORK)).isOne();
    }

    start("copy", NOT_LISTENING).awaitHeartbeats(3);
    a.listeners().start();

    awaitOnly("job");
  }

  private void backUp(Instance instance, String name) throws IOException {
    Path directory = Files.createDirectories(files.resolve(name));
    ((LevelDbMessageStore) instance.store).checkpointTo(directory.resolve("store"));
  }

  private static List<String> delayedJobs(Instance instance) {
    return instance.store.delays().jobs(WORK, 10).items().stream()
        .map(job -> job.body().orElseThrow().toUtf8())
        .toList();
  }
}
