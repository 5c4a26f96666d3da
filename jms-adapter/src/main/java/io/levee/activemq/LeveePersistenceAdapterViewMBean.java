package io.levee.activemq;

import javax.management.openmbean.CompositeData;
import javax.management.openmbean.TabularData;
import org.apache.activemq.broker.jmx.MBeanInfo;

/**
 * What an operator sees of the store of a running broker, and can do to branches of distributed
 * transactions that nobody ends. A branch is named as {@link #listBranches} names it: {@code
 * format:globalId:qualifier}, the last two in hexadecimal.
 */
public interface LeveePersistenceAdapterViewMBean extends StoreFiguresMBean, ScrubAttributes {

  /**
   * Branches that are prepared, and branches that an operator ended and nobody forgot, in the order
   * of their prepares.
   *
   * @param afterNumber the number after which to start; 0 for the first
   * @param limit the most to answer, 1 to 100,000
   */
  @MBeanInfo("Lists in-doubt and heuristically completed XA branches")
  TabularData listBranches(
      @MBeanInfo("afterNumber") long afterNumber, @MBeanInfo("limit") int limit) throws Exception;

  /** A branch, and a line for each of its operations, at most 1,000. */
  @MBeanInfo("Shows an XA branch and its operations")
  String[] showBranch(@MBeanInfo("branch") String branch) throws Exception;

  /**
   * Commits a branch in doubt, whatever its transaction manager decides. The manager is told so,
   * and then forgets the branch.
   */
  @MBeanInfo("Forces the commit of an in-doubt XA branch (a heuristic outcome)")
  void commitBranch(@MBeanInfo("branch") String branch) throws Exception;

  /** Rolls a branch in doubt back, whatever its transaction manager decides. */
  @MBeanInfo("Forces the rollback of an in-doubt XA branch (a heuristic outcome)")
  void rollbackBranch(@MBeanInfo("branch") String branch) throws Exception;

  /** Forgets a branch that an operator ended; for a transaction manager that is gone for good. */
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
  default CompositeData backup(@MBeanInfo("directory") String directory) throws Exception {
    throw new UnsupportedOperationException(getClass().getName() + " cannot write a backup");
  }
}
