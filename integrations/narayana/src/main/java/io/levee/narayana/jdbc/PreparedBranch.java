package io.levee.narayana.jdbc;

import java.util.Optional;
import javax.transaction.xa.Xid;

/**
 * A prepared branch, as a server lists it.
 *
 * @param role the role that the session must assume to complete it
 * @param obstacle why this session cannot complete it, and what to do
 * @param inOtherDatabase whether it belongs to another database of the server
 */
public record PreparedBranch(
    Xid xid, Optional<String> role, Optional<String> obstacle, boolean inOtherDatabase) {}
