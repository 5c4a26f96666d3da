package io.levee.activemq;

import javax.management.openmbean.CompositeData;
import javax.management.openmbean.TabularData;
import org.apache.activemq.broker.jmx.MBeanInfo;

/**
 * The JMX view of a running broker's store: metrics, scrubbing, backups, the archive and in-doubt
 * XA branches. A branch is named as in {@link #listBranches}: {@code format:globalId:qualifier},
 * the last two in hexadecimal. Backups and the operations that change a branch throw unless the
 * adapter's {@code allowJmxAdmin} is set.
 */
public interface LeveePersistenceAdapterViewMBean
    extends StoreFiguresMBean, ScrubAttributes, ArchiveAttributes {

  /**
   * Returns why producers are blocked or refused, as the labels of {@link
   * io.levee.store.FlowControlReason} with commas between them; empty if they are not.
   */
  @MBeanInfo("Why producers are blocked or refused; empty if they are not")
  String getProducersBlockedBy();

  /** Returns the addresses of the destinations that a damaged message has paused. */
  @MBeanInfo("The destinations that a damaged message has paused")
  String[] getPausedDestinations();

  /**
   * Returns the used bytes and the limit of each shared store quota, and of each destination that
   * has its own.
   */
  @MBeanInfo("The used bytes and the limit of each store quota")
  TabularData getStoreQuotas() throws Exception;

  /**
   * Returns the prepared branches, and the heuristically completed ones that are not yet forgotten,
   * in prepare order.
   *
   * @param afterNumber the number of the branch after which to start; 0 for the first page
   * @param limit the maximum number of rows, 1 to 100,000
   */
  @MBeanInfo("Lists in-doubt and heuristically completed XA branches")
  TabularData listBranches(
      @MBeanInfo("afterNumber") long afterNumber, @MBeanInfo("limit") int limit) throws Exception;

  /** Describes a branch, with one line for each of its first 1,000 operations. */
  @MBeanInfo("Shows an XA branch and its operations")
  String[] showBranch(@MBeanInfo("branch") String branch) throws Exception;

  /**
   * Commits an in-doubt branch, regardless of its transaction manager's decision. The manager gets
   * a heuristic outcome, and then forgets the branch.
   */
  @MBeanInfo("Forces the commit of an in-doubt XA branch (a heuristic outcome)")
  void commitBranch(@MBeanInfo("branch") String branch) throws Exception;

  /** Rolls back an in-doubt branch, regardless of its transaction manager's decision. */
  @MBeanInfo("Forces the rollback of an in-doubt XA branch (a heuristic outcome)")
  void rollbackBranch(@MBeanInfo("branch") String branch) throws Exception;

  /**
   * Forgets a heuristically completed branch. Use it if the transaction manager will never return.
   */
  @MBeanInfo("Forgets a heuristically completed XA branch")
  void forgetBranch(@MBeanInfo("branch") String branch) throws Exception;

  /**
   * Backs the store up while the broker runs, and returns when the backup is complete.
   *
   * @param directory an absolute path on the broker's machine: missing, empty, or an earlier backup
   *     of this store
   * @return the components of {@link io.levee.leveldb.BackupInfo}
   */
  @MBeanInfo("Backs the store up into a directory on the broker's machine")
  CompositeData backup(@MBeanInfo("directory") String directory) throws Exception;
}
