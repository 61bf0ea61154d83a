package io.quorate.core.lease;

/**
 * Decides when the lessor of a member is promoted and demoted. It is promoted when the member leads
 * and has applied the first entry of its term: only then does it know all leases and checkpoints of
 * earlier leaders. Used by one thread.
 */
public final class LessorPromotion {
  /** Gets promotions and demotions. */
  public interface Listener {
    /** This member leads {@code term}, and has applied all entries of earlier terms. */
    void promoted(long term);

    /** This member no longer leads that term. */
    void demoted();
  }

  private final Listener listener;
  private long term;
  private long firstIndex;
  private boolean leads;
  private boolean promoted;

  /** For a member that does not lead yet. */
  public LessorPromotion(Listener listener) {
    this.listener = listener;
  }

  /**
   * Updates the state of the member.
   *
   * @param leadsNow whether it leads
   * @param nowTerm its term
   * @param termBegin the index of the first entry of the last term that it led, or a higher one
   * @param applied the highest applied index
   */
  public void update(boolean leadsNow, long nowTerm, long termBegin, long applied) {
    if (leads && (!leadsNow || nowTerm != term)) {
      leads = false;
      if (promoted) {
        promoted = false;
        listener.demoted();
      }
    }
    if (leadsNow && !leads) {
      leads = true;
      term = nowTerm;
      firstIndex = termBegin;
    }
    if (leads && !promoted && applied >= firstIndex) {
      promoted = true;
      listener.promoted(term);
    }
  }
}
