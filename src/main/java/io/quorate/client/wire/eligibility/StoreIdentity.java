package io.quorate.client.wire.eligibility;

/**
 * Stands for a store, since two stores can agree in every ID that their members report. Each
 * connection begins with an identity of its own, and takes that of another once it is known to lead
 * to the same store. The same instance thus means the same store, and two instances mean nothing.
 */
public final class StoreIdentity {
  StoreIdentity() {}
}
