package io.levee.activemq.limit;

import static io.levee.Tasks.inBackground;
import static io.levee.store.FlowControlReason.DISK_RESERVE;
import static io.levee.store.FlowControlReason.MEMORY_LIMIT;
import static io.levee.store.FlowControlReason.SCHEDULER_LIMIT;
import static io.levee.store.FlowControlReason.STORE_LIMIT;
import static io.levee.store.FlowControlReason.TEMP_LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.levee.activemq.FaultCase;
import io.levee.store.FlowControlReason;
import io.levee.testkit.process.Platform;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.apache.activemq.broker.region.BaseDestination;
import org.apache.activemq.usage.SystemUsage;
import org.apache.activemq.usage.Usage;
import org.apache.activemq.util.ByteSequence;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A broker whose disk gains space, and the reasons that it gives for blocking producers. */
final class UsageWatchTest extends FaultCase {

  private static final long MIB = 1 << 20;

  private Path disk;

  @AfterEach
  void unmount() throws Exception {
    if (disk != null) {
      broker.stop();
      run("umount", "-l", disk.toString());
    }
  }

  /** Puts the store and the temporary files on a disk of their own. */
  private SystemUsage mount(int mebibytes) throws Exception {
    assumeTrue(Platform.isRoot(), "needs root");
    Path point = Files.createDirectory(directory.resolve("disk"));
    run("mount", "-t", "tmpfs", "-o", "size=" + mebibytes + "m", "tmpfs", point.toString());
    disk = point;
    moveTo(disk.resolve("levee"));
    broker.setTmpDataDirectory(disk.resolve("tmp").toFile());
    adapter.setDiskReserve("16mb");
    return usage();
  }

  private void resize(int mebibytes) throws Exception {
    run("mount", "-o", "remount,size=" + mebibytes + "m", disk.toString());
  }

  private static void run(String... command) throws Exception {
    assertThat(new ProcessBuilder(command).start().waitFor()).as(command[0]).isZero();
  }

  private SystemUsage usage() throws Exception {
    adapter.setDirectory(adapterDirectory().toFile());
    broker.setDataDirectoryFile(directory.resolve("data").toFile());
    broker.setPersistenceAdapter(adapter);
    broker.setSchedulerSupport(true);
    broker.setUseJmx(true);
    broker.getManagementContext().setCreateConnector(false);
    return broker.getSystemUsage();
  }

  private List<Long> limits() {
    SystemUsage usage = broker.getSystemUsage();
    return Stream.<Usage<?>>of(
            usage.getStoreUsage(), usage.getTempUsage(), usage.getJobSchedulerUsage())
        .map(each -> each.getLimit() / MIB)
        .toList();
  }

  private void awaitReasons(FlowControlReason... reasons) {
    await().until(adapter::flowControlReasons, Optional.of(Set.of(reasons))::equals);
  }

  private BaseDestination queue() throws Exception {
    return DestinationSettings.base(broker.getDestination(QUEUE)).orElseThrow();
  }

  @Test
  void blockedProducerUsesAnExpandedVolumeUpToTheConfiguredLimits() throws Exception {
    SystemUsage usage = mount(32);
    usage.getStoreUsage().setLimit(300 * MIB);
    usage.getTempUsage().setLimit(200 * MIB);
    usage.getJobSchedulerUsage().setLimit(100 * MIB);
    start();
    assertThat(limits()).allMatch(limit -> limit <= 32);

    Future<Void> sending =
        inBackground(() ->
            send(Stream.generate(() -> "x".repeat(1 << 19)).limit(70).toArray(String[]::new)));
    awaitReasons(DISK_RESERVE);
    assertThat(sending).isNotDone();

    resize(1000);
    await().until(sending::isDone);
    sending.get();
    await().until(this::limits, List.of(300L, 200L, 100L)::equals);
    awaitReasons();
    assertThat(drain()).hasSize(70);
  }

  @Test
  void spaceOfADeletedFileIsUsedButNoMoreThanTheDiskHas() throws Exception {
    mount(64);
    broker.setSplitSystemUsageForProducersConsumers(true);
    Path other = Files.write(disk.resolve("other"), new byte[32 << 20]);
    start();
    send("before");
    assertThat(limits()).allMatch(limit -> limit <= 32);

    Files.delete(other);

    await().until(() -> limits().stream().allMatch(limit -> limit > 48));
    assertThat(limits()).allMatch(limit -> limit <= 64);
    await().until(() -> queue().getSystemUsage().getStoreUsage().getLimit() > 48 * MIB);
  }

  @Test
  void percentLimitFollowsTheDiskUnlessASizeHasReplacedIt() throws Exception {
    SystemUsage usage = mount(100);
    usage.getStoreUsage().setPercentLimit(50);
    usage.getTempUsage().setPercentLimit(20);
    usage.getJobSchedulerUsage().setLimit(500 * MIB);
    start();
    resize(1000);
    await().until(this::limits, List.of(500L, 200L, 500L)::equals);

    broker.getAdminView().setStoreLimit(60 * MIB);
    resize(2000);
    await().until(this::limits, List.of(60L, 400L, 500L)::equals);

    resize(500);
    await().until(() -> limits().get(1) == 100);
  }

  /** The new limit is the very value to which the broker had lowered the old one. */
  @Test
  void limitSetOverJmxIsNeverExceeded() throws Exception {
    SystemUsage usage = mount(64);
    usage.getTempUsage().setLimit(200 * MIB);
    usage.getJobSchedulerUsage().setLimit(100 * MIB);
    start();
    long lowered = broker.getAdminView().getStoreLimit();
    broker.getAdminView().setStoreLimit(lowered);
    broker.getAdminView().setTempLimit(0);

    resize(1000);
    await().until(() -> limits().get(2) == 100);

    assertThat(usage.getStoreUsage().getLimit()).isEqualTo(lowered);
    assertThat(usage.getTempUsage().getLimit()).isZero();
  }

  @Test
  void limitReturnsAfterTheBrokersOwnPeriodicCheckHasLoweredIt() throws Exception {
    mount(1000).getStoreUsage().setLimit(300 * MIB);
    broker.setSchedulePeriodForDiskUsageCheck(100);
    start();

    resize(64);
    await().until(() -> limits().get(0) <= 64);
    resize(1000);
    await().until(() -> limits().get(0) == 300);
  }

  @Test
  void fullDiskOfTheTemporaryStoreIsNotItsLimit() throws Exception {
    mount(64);
    moveTo(directory.resolve("levee"));
    start();
    broker.getTempDataStore().getPList("spooled").addLast("1", new ByteSequence(new byte[1000]));

    resize((int) ((64 * MIB - disk.toFile().getUsableSpace()) / MIB) + 8);
    awaitReasons(DISK_RESERVE);
    assertThat(broker.getSystemUsage().getTempUsage().isFull()).isTrue();

    resize(1000);
    awaitReasons();
  }

  @Test
  void eachLimitHasItsReason() throws Exception {
    SystemUsage usage = usage();
    assertThat(adapter.flowControlReasons()).isEmpty();
    start();
    send("x".repeat(100_000));

    broker.getAdminView().setStoreLimit(1);
    Future<Void> sending = inBackground(() -> send("waiting"));
    awaitReasons(STORE_LIMIT);
    assertThat(sending).isNotDone();

    broker.getTempDataStore().getPList("spooled").addLast("1", new ByteSequence(new byte[1000]));
    usage.getTempUsage().setLimit(1);
    usage.getJobSchedulerUsage().setLimit(1);
    awaitReasons(STORE_LIMIT, TEMP_LIMIT, SCHEDULER_LIMIT);
    MBeanServer beans = ManagementFactory.getPlatformMBeanServer();
    ObjectName pattern = new ObjectName("*:brokerName=fault,service=PersistenceAdapter,*");
    ObjectName view = beans.queryNames(pattern, null).iterator().next();
    assertThat(beans.getAttribute(view, "ProducersBlockedBy"))
        .isEqualTo("store_limit,temp_limit,scheduler_limit");

    usage.getStoreUsage().setLimit(0);
    usage.getTempUsage().setLimit(0);
    usage.getJobSchedulerUsage().setLimit(0);
    await().until(sending::isDone);
    sending.get();
    queue().getMemoryUsage().setLimit(1000);
    awaitReasons(MEMORY_LIMIT);

    assertThat(drain()).hasSize(2);
    awaitReasons();
    broker.stop();
    assertThat(adapter.flowControlReasons()).isEmpty();
  }

  @Test
  void highWaterMarkCountsAndMemoryWithoutFlowControlDoesNot() throws Exception {
    SystemUsage usage = usage();
    start();
    send("x".repeat(100_000));
    queue().setProducerFlowControl(false);
    queue().getMemoryUsage().setLimit(1000);

    queue().setStoreUsageHighWaterMark(10);
    usage.getStoreUsage().setLimit(4 * usage.getStoreUsage().getUsage());

    awaitReasons(STORE_LIMIT);
  }
}
