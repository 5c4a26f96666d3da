package io.levee.store;

import java.util.List;

/**
 * What a transaction manager's recovery last found in its databases.
 *
 * @param unavailableDatabases for each database that is unreachable, or cannot prepare or write,
 *     the reason
 * @param pendingBranches how many branches recovery has yet to complete, in databases or in a store
 *     that another has replaced. It includes those that another node has left prepared
 * @param blockedBranches for each pending branch that needs an operator, what to do
 */
public record XaRecoveryStatus(
    List<String> unavailableDatabases, int pendingBranches, List<String> blockedBranches) {

  /** Copies the lists. */
  public XaRecoveryStatus {
    unavailableDatabases = List.copyOf(unavailableDatabases);
    blockedBranches = List.copyOf(blockedBranches);
  }
}
