/** Tests that choose their own host: another ActiveMQ, or a class loader. */
package io.levee.hosts;
