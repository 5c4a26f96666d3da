/**
 * What the adapter takes from ActiveMQ and Spring: the version, private members and the values of
 * bean properties. All reflection is here, and the start checks that each member exists.
 */
@Internal
package io.levee.activemq.host;

import io.levee.store.Internal;
