"""Find the beats about faults and repairs, such as crashes, restarts, partitions, and slow links or disks.

`observer` collects the faults of one moment, and makes one beat of them. The other modules supply its sentences.
"""
