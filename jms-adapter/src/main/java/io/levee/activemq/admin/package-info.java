/**
 * What an operator reads and changes: edits and JMX operations on a running broker ({@code
 * BrokerEditor}), the MBean and the HTTP endpoint, and a store whose broker is stopped ({@code
 * OfflineStore}).
 */
@Internal
package io.levee.activemq.admin;

import io.levee.store.Internal;
