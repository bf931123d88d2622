"""Captures of the messages between etcd's members, as a tap on the way sees them: one raftpb.Message a line.

`message` reads them, `joining` finds their lines in the members' logs, and `onlooker` tells what somebody may conclude
who sees nothing but messages.
"""
