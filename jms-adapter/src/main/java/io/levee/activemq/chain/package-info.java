/** The place in the broker's filter chain where Levee's plug-ins add their filters. Internal. */
package io.levee.activemq.chain;
